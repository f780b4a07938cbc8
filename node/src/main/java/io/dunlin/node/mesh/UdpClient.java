package io.dunlin.node.mesh;

import io.dunlin.node.host.HostSockets;
import io.dunlin.tcp.Flows;
import io.dunlin.tcp.UdpFlow;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One client's UDP flow or SCTP association with one backend. Confined to the {@link HostSockets} thread. */
final class UdpClient {
    /** The maximum number of replies to send before yielding to other sockets. */
    private static final int MOST_AT_ONCE = 64;

    private final UdpPort port;
    private final InetSocketAddress client;
    private final Target target;
    private final UdpListener listener;
    private final AtomicBoolean isCalled = new AtomicBoolean();
    private @Nullable UdpFlow flow;
    private boolean isAnswered;
    private long lastUsed;

    private UdpClient(UdpPort port, InetSocketAddress client, Target target, UdpListener listener) {
        this.port = port;
        this.client = client;
        this.target = target;
        this.listener = listener;
    }

    /**
     * Selects a backend for a new client and opens a flow to it. Returns null if there is no backend or no free local
     * port.
     */
    static @Nullable UdpClient begin(UdpPort port, InetSocketAddress client, UdpListener listener) {
        Target target = port.next(IpAddress.of(client.getAddress()).isIpv4());
        if (target == null) {
            return null;
        }
        var begun = new UdpClient(port, client, target, listener);
        boolean isShown = port.entrance.canShow(client, target);
        SocketHost overlay = port.entrance.overlay();
        UdpFlow flow = port.port.protocol() == IpProtocol.SCTP
                ? overlay.withSctp(sctp -> begun.open(sctp, isShown))
                : overlay.withUdp(udp -> begun.open(udp, isShown));
        begun.flow = flow;
        return flow == null ? null : begun;
    }

    private @Nullable UdpFlow open(Flows flows, boolean isShown) {
        UdpFlow own = isShown
                ? flows.openFrom(
                        IpAddress.of(client.getAddress()),
                        client.getPort(),
                        target.address(),
                        target.port(),
                        this::call)
                : null;
        return own == null ? flows.connect(target.address(), target.port(), this::call) : own;
    }

    /** Returns whether this client's target is still one of the port's targets. */
    boolean isLedWell() {
        return port.leadsTo(target);
    }

    long silence(long nowNanos) {
        return nowNanos - lastUsed;
    }

    void send(ByteBuffer data) {
        UdpFlow open = flow;
        if (open != null) {
            lastUsed = port.sockets.now();
            boolean _ = port.entrance.overlay().withUdp(_ -> open.send(data));
        }
    }

    /** Schedules the delivery of replies that have arrived. Thread-safe. */
    private void call() {
        if (isCalled.compareAndSet(false, true)) {
            port.sockets.execute(this::answer);
        }
    }

    private void answer() {
        isCalled.set(false); // reset first, so that any later reply schedules another run
        for (int i = 0; i < MOST_AT_ONCE; i++) {
            UdpFlow open = flow;
            byte[] data = open == null ? null : port.entrance.overlay().<byte @Nullable []>withUdp(_ -> open.poll());
            if (data == null) {
                return;
            }
            lastUsed = port.sockets.now();
            if (listener.answer(client, data) && !isAnswered) {
                isAnswered = true;
                listener.settle(client, this);
            }
        }
        call();
    }

    void end() {
        UdpFlow open = flow;
        flow = null;
        listener.forget(client);
        if (open != null) {
            var _ = port.entrance.overlay().withUdp(_ -> {
                open.close();
                return true;
            });
        }
    }
}
