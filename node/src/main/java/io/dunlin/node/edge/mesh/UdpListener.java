package io.dunlin.node.edge.mesh;

import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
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
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Listens on a published UDP or SCTP port at one host address, and tracks the client flows. Confined to the
 * {@link HostSockets} thread.
 */
final class UdpListener implements EventLoop.Handler {
    // These idle timeouts are a little longer than those of the backend's node (ClientFlows). Otherwise that node would
    // keep
    // routing a backend's datagrams to a flow that no longer exists.
    private static final long UNREPLIED_TIMEOUT = Duration.ofSeconds(32).toNanos();
    private static final long REPLIED_TIMEOUT = Duration.ofSeconds(122).toNanos();

    /**
     * The idle timeout of SCTP associations. SCTP sends a heartbeat every 30 seconds (RFC 9260 section 16) and gives up
     * after several attempts.
     */
    private static final long SCTP_TIMEOUT = Duration.ofMinutes(5).toNanos();

    /** The maximum number of datagrams to forward before yielding to other sockets. */
    private static final int MAX_BURST = 64;

    /** How long to leave the CPU to a worker that is behind. */
    private static final long BACKLOG_PAUSE_NANOS = 50_000;

    private final UdpPort port;

    /** The socket, or null until it is open. */
    private @Nullable PortSocket socket;

    // The client flows, in least-recently-used order. Unreplied and established flows are kept in separate maps, so
    // that a flood of new flows cannot evict established ones.
    private final Map<InetSocketAddress, UdpClient> unreplied = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<InetSocketAddress, UdpClient> replied = new LinkedHashMap<>(16, 0.75f, true);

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
        PortSocket socket =
                PortSocket.open(port.sockets, port.lane, port.port.protocol(), address, port.number(), opened);
        if (socket == null) {
            return null;
        }
        port.number(socket.number());
        opened.socket = socket;
        return opened;
    }

    /** Checks that the host's configuration still allows the socket to serve clients. See {@link PortSocket#check}. */
    void check() throws IOException {
        if (socket != null) {
            socket.check();
        }
    }

    @Override
    public void ready() {
        PortSocket open = socket;
        try {
            for (int i = 0; i < MAX_BURST && open != null && open.isOpen(); i++) {
                if (port.ingress.overlay().isBacklogged()) {
                    LockSupport.parkNanos(
                            BACKLOG_PAUSE_NANOS); // The socket stays ready, and holds the rest of the burst.
                    return;
                }
                ByteBuffer data = port.sockets.buffer();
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
        UdpClient known = find(from);
        return known != null ? known : add(from, UdpClient.create(port, from, this));
    }

    boolean knows(InetSocketAddress client) {
        return find(client) != null;
    }

    /** Sends a datagram that answers no request. Returns false if the peer is already a client of another target. */
    boolean sendFrom(Target backend, InetSocketAddress to, byte[] data) {
        UdpClient known = find(to);
        UdpClient client = known != null ? known : add(to, UdpClient.create(port, to, backend, this));
        if (client == null || !client.target().equals(backend)) {
            return false;
        }
        client.reply(data);
        return true;
    }

    private @Nullable UdpClient find(InetSocketAddress from) {
        UdpClient known = replied.get(from);
        known = known == null ? unreplied.get(from) : known;
        if (known != null && !known.hasValidTarget()) {
            known.close(); // The flow's backend has been removed.
            return null;
        }
        return known;
    }

    private @Nullable UdpClient add(InetSocketAddress from, @Nullable UdpClient created) {
        if (created != null) {
            var _ = evictIfFull(unreplied); // Anyone can cause this, with forged source addresses.
            unreplied.put(from, created);
        }
        return created;
    }

    /** Evicts the least recently used flow if there is no room for another, and returns whether it was in use. */
    private boolean evictIfFull(Map<InetSocketAddress, UdpClient> clients) {
        if (clients.size() < port.ingress.limits().maxClients) {
            return false;
        }
        UdpClient oldest = clients.values().iterator().next();
        oldest.close();
        return oldest.isInUse(port.sockets.now());
    }

    /** Marks a flow as established after its first reply. */
    void markEstablished(InetSocketAddress from, UdpClient client) {
        if (unreplied.remove(from, client)) {
            if (evictIfFull(replied)) {
                port.ingress.limits().clients.refusedAt(port.place());
            }
            replied.put(from, client);
        }
    }

    /**
     * Sends a reply from the address that the client sent to. The reply is dropped if the socket buffer is full.
     *
     * @return whether the reply indicates an established flow
     */
    boolean reply(InetSocketAddress client, byte[] data) {
        PortSocket open = socket;
        if (open == null) {
            return false;
        }
        ByteBuffer reply = ByteBuffer.wrap(data);
        boolean isFromFlow = open.indicatesEstablished(reply);
        try {
            open.send(reply, client);
        } catch (IOException e) {
            // Drop the reply: the client is currently unreachable.
        }
        return isFromFlow;
    }

    void remove(InetSocketAddress client) {
        unreplied.remove(client);
        replied.remove(client);
    }

    @Override
    public void sweep(long nowNanos) {
        expireIdle(unreplied, UNREPLIED_TIMEOUT, nowNanos);
        expireIdle(replied, port.port.protocol() == IpProtocol.SCTP ? SCTP_TIMEOUT : REPLIED_TIMEOUT, nowNanos);
    }

    private static void expireIdle(Map<InetSocketAddress, UdpClient> clients, long timeoutNanos, long nowNanos) {
        for (UdpClient client : List.copyOf(clients.values())) {
            if (client.idleNanos(nowNanos) > timeoutNanos) {
                client.close();
            }
        }
    }

    @Override
    public void end() {
        List.copyOf(unreplied.values()).forEach(UdpClient::close);
        List.copyOf(replied.values()).forEach(UdpClient::close);
        PortSocket open = socket;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            // Ignored: the socket is unusable even if closing it fails.
        }
    }
}
