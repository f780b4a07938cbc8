package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A bound UDP port in a user-space network stack. Not thread-safe: confined to the thread that uses its
 * {@link UdpStack}.
 */
public final class UdpPort {
    /** The maximum number of unread bytes queued, equal to the default receive buffer size on Linux. */
    private static final int MAX_QUEUED_BYTES = 212_992;

    /** The estimated memory overhead per queued datagram in bytes, which counts toward the queue limit. */
    private static final int DATAGRAM_OVERHEAD = 64;

    private final UdpStack stack;
    private final @Nullable IpAddress address;
    private final int port;
    private final Runnable changed;
    private final Queue<Datagram> queue = new ArrayDeque<>();
    private int bytes;
    private boolean isPortUnreachable;

    /** The connected peer, or null if datagrams from any sender are accepted. */
    private @Nullable FourTuple peer;

    /**
     * A received datagram.
     *
     * @param address the sender's address
     */
    public record Datagram(IpAddress address, int port, ByteBuffer data) {}

    UdpPort(UdpStack stack, @Nullable IpAddress address, int port, Runnable changed) {
        this.stack = stack;
        this.address = address;
        this.port = port;
        this.changed = changed;
    }

    public int port() {
        return port;
    }

    boolean isAt(IpAddress own) {
        return address == null || address.equals(own);
    }

    /**
     * Connects the port to one peer. Afterwards, only datagrams from that peer are received, and ICMP port unreachable
     * errors from that peer are reported.
     */
    public void connect(IpAddress remote, int remotePort) {
        peer = new FourTuple(remote, port, remote, remotePort);
        queue.clear(); // Like the JDK, discard datagrams that were received before connecting.
        bytes = 0;
    }

    private boolean acceptsFrom(IpAddress sender, int senderPort) {
        return peer == null || peer.remotePort() == senderPort && peer.remote().equals(sender);
    }

    void enqueue(Datagram datagram) {
        if (!acceptsFrom(datagram.address(), datagram.port())) {
            return;
        }
        int more = DATAGRAM_OVERHEAD + datagram.data().remaining();
        if (bytes + more <= MAX_QUEUED_BYTES) {
            bytes += more;
            queue.add(datagram);
            changed.run();
        }
    }

    /** Records an ICMP port unreachable error for a datagram sent from this port. */
    void onPortUnreachable(IpAddress remote, int remotePort) {
        if (peer != null && acceptsFrom(remote, remotePort)) {
            isPortUnreachable = true;
            changed.run();
        }
    }

    /** Returns the next received datagram, or null if there is none. */
    public @Nullable Datagram poll() {
        Datagram next = queue.poll();
        if (next != null) {
            bytes -= DATAGRAM_OVERHEAD + next.data().remaining();
        }
        return next;
    }

    /** Returns whether an ICMP port unreachable error for the connected peer has arrived since the last call. */
    public boolean takeRefusal() {
        boolean was = isPortUnreachable;
        isPortUnreachable = false;
        return was;
    }

    /**
     * Sends a datagram. Returns false if the stack has no local address of the destination's IP version, or if the
     * datagram is longer than {@link UdpStack#maxDatagram}.
     */
    public boolean send(IpAddress to, int toPort, byte[] data) {
        return stack.send(address, port, to, toPort, data);
    }

    /** Closes the port and discards unread datagrams. */
    public void close() {
        queue.clear();
        stack.remove(this);
        changed.run();
    }
}
