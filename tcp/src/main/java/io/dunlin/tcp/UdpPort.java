package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** An open UDP port of a host. For the thread that its {@link UdpStack} is for. */
public final class UdpPort {
    /** More than that is not kept for a program that does not read: as much as Linux keeps. */
    private static final int MOST_WAITING = 212_992;

    /** What an empty datagram counts for. */
    private static final int EACH = 64;

    private final UdpStack stack;
    private final @Nullable IpAddress address;
    private final int port;
    private final Runnable changed;
    private final Queue<Datagram> waiting = new ArrayDeque<>();
    private int bytes;
    private boolean isRefused;

    /** Null: anybody. */
    private @Nullable Ends peer;

    /**
     * A datagram that has arrived.
     *
     * @param address of the sender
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

    /** Hears one sender alone from now on, and whether that one has no such port. */
    public void connect(IpAddress remote, int remotePort) {
        peer = new Ends(remote, port, remote, remotePort);
        waiting.clear(); // The JDK also discards what arrived before.
        bytes = 0;
    }

    private boolean isHeard(IpAddress sender, int senderPort) {
        return peer == null || peer.remotePort() == senderPort && peer.remote().equals(sender);
    }

    void take(Datagram datagram) {
        if (!isHeard(datagram.address(), datagram.port())) {
            return;
        }
        int more = EACH + datagram.data().remaining();
        if (bytes + more <= MOST_WAITING) {
            bytes += more;
            waiting.add(datagram);
            changed.run();
        }
    }

    /** Somebody to whom a datagram went has no such port. */
    void refused(IpAddress remote, int remotePort) {
        if (peer != null && isHeard(remote, remotePort)) {
            isRefused = true;
            changed.run();
        }
    }

    /** Returns the next datagram; null: none has arrived. */
    public @Nullable Datagram poll() {
        Datagram next = waiting.poll();
        if (next != null) {
            bytes -= EACH + next.data().remaining();
        }
        return next;
    }

    /** Whether a datagram to the only sender was refused since this was asked last. */
    public boolean takeRefusal() {
        boolean was = isRefused;
        isRefused = false;
        return was;
    }

    /** Sends a datagram. Returns false if the host has no address of that IP version, or the datagram is longer than {@link UdpStack#maxDatagram}. */
    public boolean send(IpAddress to, int toPort, byte[] data) {
        return stack.send(address, port, to, toPort, data);
    }

    /** Closes it: what has not been read is forgotten. */
    public void close() {
        waiting.clear();
        stack.forget(this);
        changed.run();
    }
}
