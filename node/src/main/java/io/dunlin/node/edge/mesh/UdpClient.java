package io.dunlin.node.edge.mesh;

import io.dunlin.node.edge.host.Evictions;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.tcp.Flows;
import io.dunlin.tcp.UdpFlow;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One client's UDP flow or SCTP association with one backend. Confined to the {@link HostSockets} thread. */
final class UdpClient {
    /** The maximum number of replies to send before yielding to other sockets. */
    private static final int MAX_BURST = 64;

    private final UdpPort port;
    private final InetSocketAddress client;
    private final Target target;
    private final UdpListener listener;
    private final long opened;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private @Nullable UdpFlow flow;
    private boolean hasReply;
    private long lastUsed;

    private UdpClient(UdpPort port, InetSocketAddress client, Target target, UdpListener listener) {
        this.port = port;
        this.client = client;
        this.target = target;
        this.listener = listener;
        this.opened = port.sockets.now();
    }

    /**
     * Selects a backend for a new client and opens a flow to it. Returns null if there is no backend or no free local
     * port.
     */
    static @Nullable UdpClient create(UdpPort port, InetSocketAddress client, UdpListener listener) {
        Target target = port.next(IpAddress.of(client.getAddress()).isIpv4());
        return target == null ? null : create(port, client, target, listener);
    }

    /** Opens a flow between a client and a given target. Returns null if there is no free local port. */
    static @Nullable UdpClient create(UdpPort port, InetSocketAddress client, Target target, UdpListener listener) {
        var created = new UdpClient(port, client, target, listener);
        boolean preservesSource = port.ingress.canPreserveSource(client, target);
        SocketStack overlay = port.ingress.overlay();
        UdpFlow flow = port.port.protocol() == IpProtocol.SCTP
                ? overlay.withSctp(sctp -> created.open(sctp, preservesSource))
                : overlay.withUdp(udp -> created.open(udp, preservesSource));
        created.flow = flow;
        return flow == null ? null : created;
    }

    private @Nullable UdpFlow open(Flows flows, boolean preservesSource) {
        UdpFlow own = preservesSource
                ? flows.openFrom(
                        IpAddress.of(client.getAddress()),
                        client.getPort(),
                        target.address(),
                        target.port(),
                        this::schedule)
                : null;
        return own == null ? flows.connect(target.address(), target.port(), this::schedule) : own;
    }

    /** Returns whether the published port still forwards to this client's backend. */
    boolean hasValidTarget() {
        return port.hasTarget(target) || port.isLocalBackend(target);
    }

    Target target() {
        return target;
    }

    long idleNanos(long nowNanos) {
        return nowNanos - lastUsed;
    }

    boolean isInUse(long nowNanos) {
        return Evictions.isInUse(lastUsed - opened, idleNanos(nowNanos));
    }

    void send(ByteBuffer data) {
        UdpFlow open = flow;
        if (open != null) {
            lastUsed = port.sockets.now();
            boolean _ = port.ingress.overlay().withUdp(_ -> open.send(data));
        }
    }

    /** Schedules the delivery of replies that have arrived. Thread-safe. */
    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            port.lane.execute(this::sendReplies);
        }
    }

    private void sendReplies() {
        isScheduled.set(false); // Clear the flag first, so that any later reply schedules this method again.
        for (int i = 0; i < MAX_BURST; i++) {
            UdpFlow open = flow;
            byte[] data = open == null ? null : port.ingress.overlay().<byte @Nullable []>withUdp(_ -> open.poll());
            if (data == null) {
                return;
            }
            reply(data);
        }
        schedule();
    }

    /** Sends a datagram of the backend to the client. */
    void reply(byte[] data) {
        lastUsed = port.sockets.now();
        if (listener.reply(client, data) && !hasReply) {
            hasReply = true;
            listener.markEstablished(client, this);
        }
    }

    void close() {
        UdpFlow open = flow;
        flow = null;
        listener.remove(client);
        if (open != null) {
            var _ = port.ingress.overlay().withUdp(_ -> {
                open.close();
                return true;
            });
        }
    }
}
