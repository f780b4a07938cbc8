package io.dunlin.node.mesh;

import io.dunlin.node.host.HostSockets;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A UDP or SCTP port on one address of the host, and the flows of its clients. Confined to the {@link HostSockets}
 * thread.
 */
final class UdpListener implements HostSockets.Owner {
    // The idle timeouts of Linux's NAT: nf_conntrack_udp_timeout, and nf_conntrack_udp_timeout_stream after a reply.
    private static final long UNANSWERED = Duration.ofSeconds(30).toNanos();
    private static final long ANSWERED = Duration.ofMinutes(2).toNanos();

    /**
     * The idle timeout of SCTP associations. SCTP sends a heartbeat every 30 seconds (RFC 9260 section 16) and gives up
     * after several attempts.
     */
    private static final long ASSOCIATED = Duration.ofMinutes(5).toNanos();

    /**
     * The maximum number of replied flows per address, and separately of unreplied flows. When it is reached, the least
     * recently used flow is evicted.
     */
    private static final int MOST_CLIENTS = 10_000;

    /** The maximum number of datagrams to forward before yielding to other sockets. */
    private static final int MOST_AT_ONCE = 64;

    private final UdpPort port;

    /** The socket, or null until it is open. */
    private @Nullable PortSocket socket;

    // In least-recently-used order. There are two maps, so that a flood of new flows cannot evict established ones.
    private final Map<InetSocketAddress, UdpClient> beginning = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<InetSocketAddress, UdpClient> answered = new LinkedHashMap<>(16, 0.75f, true);

    private UdpListener(UdpPort port) {
        this.port = port;
    }

    /**
     * Starts listening on the given address.
     *
     * @return the listener, or null if the address is not, or not yet, assigned to the host
     * @throws BindException if another process has bound the port, or binding it requires root
     */
    static @Nullable UdpListener open(UdpPort port, InetAddress address) throws IOException {
        var opened = new UdpListener(port);
        PortSocket socket = PortSocket.open(port.sockets, port.port.protocol(), address, port.number(), opened);
        if (socket == null) {
            return null;
        }
        port.number(socket.number());
        opened.socket = socket;
        return opened;
    }

    /** Delegates to {@link PortSocket#check}. */
    void check() throws IOException {
        if (socket != null) {
            socket.check();
        }
    }

    @Override
    public void ready() {
        PortSocket open = socket;
        try {
            for (int i = 0; i < MOST_AT_ONCE && open != null && open.isOpen(); i++) {
                ByteBuffer data = ByteBuffer.wrap(port.sockets.buffer());
                InetSocketAddress from = open.receive(data);
                if (from == null) {
                    return;
                }
                UdpClient client = client(from);
                if (client != null) {
                    client.send(data);
                }
            }
        } catch (IOException e) {
            port.fail(e);
        }
    }

    /** Returns the flow of the given client, creating it if necessary, or null if it cannot be forwarded. */
    private @Nullable UdpClient client(InetSocketAddress from) {
        UdpClient known = answered.get(from);
        known = known == null ? beginning.get(from) : known;
        if (known != null && known.isLedWell()) {
            return known;
        }
        if (known != null) {
            known.end(); // its backend is gone
        }
        UdpClient begun = UdpClient.begin(port, from, this);
        if (begun != null) {
            makeRoom(beginning);
            beginning.put(from, begun);
        }
        return begun;
    }

    private static void makeRoom(Map<InetSocketAddress, UdpClient> clients) {
        if (clients.size() >= MOST_CLIENTS) {
            clients.values().iterator().next().end();
        }
    }

    /** Marks a flow as established after its first reply. */
    void settle(InetSocketAddress from, UdpClient client) {
        if (beginning.remove(from, client)) {
            makeRoom(answered);
            answered.put(from, client);
        }
    }

    /**
     * Sends a reply from the address that the client sent to. The reply is dropped if the socket buffer is full.
     *
     * @return whether the reply indicates an established flow
     */
    boolean answer(InetSocketAddress client, byte[] data) {
        PortSocket open = socket;
        if (open == null) {
            return false;
        }
        ByteBuffer answer = ByteBuffer.wrap(data);
        boolean isFromFlow = open.isFromFlow(answer);
        try {
            open.send(answer, client);
        } catch (IOException e) {
            // the client is currently unreachable
        }
        return isFromFlow;
    }

    void forget(InetSocketAddress client) {
        beginning.remove(client);
        answered.remove(client);
    }

    @Override
    public void sweep(long nowNanos) {
        endSilent(beginning, UNANSWERED, nowNanos);
        endSilent(answered, port.port.protocol() == IpProtocol.SCTP ? ASSOCIATED : ANSWERED, nowNanos);
    }

    private static void endSilent(Map<InetSocketAddress, UdpClient> clients, long patience, long nowNanos) {
        for (UdpClient client : List.copyOf(clients.values())) {
            if (client.silence(nowNanos) > patience) {
                client.end();
            }
        }
    }

    @Override
    public void end() {
        List.copyOf(beginning.values()).forEach(UdpClient::end);
        List.copyOf(answered.values()).forEach(UdpClient::end);
        PortSocket open = socket;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            // the socket is unusable regardless
        }
    }
}
