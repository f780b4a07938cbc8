package io.dunlin.node.edge.gateway;

import io.dunlin.node.edge.gateway.HostAccess.Way;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.Evictions;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.host.StallWatch;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.node.edge.host.WatchedSocket;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpRequest;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.sockets.internal.SocketRelay;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.errors.SocketError;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Proxies a workload's TCP connection to an external host. It first connects a kernel socket to the target, and only
 * then accepts the workload's connection in the user-space stack. Data, half-closes, resets and backpressure are
 * propagated in both directions. Confined to the {@link HostSockets} thread.
 *
 * <p>There is no idle timeout, because both connections use TCP keepalive.
 */
final class TcpRelay implements EventLoop.Handler {
    /**
     * The heap usage of a relay that is still connecting, in bytes, including its socket channel and connection
     * request. Once the external host accepts the connection, the memory is charged to the TCP connection instead.
     */
    static final int CONNECTING_MEMORY = 1500;

    /**
     * How long the host tries to connect. The workload is not told, because its own timeout applies: each SYN that it repeats
     * later starts another attempt.
     */
    private static final long CONNECT_TIMEOUT = Duration.ofSeconds(10).toNanos();

    private final HostSockets sockets;
    private final TaskLane lane;
    private final SocketStack host;
    private final BufferBudget budget;
    private final Dialer dialer;
    private final GatewayClient client;
    private final Flow flow;
    private final Consumer<IpPacket> toWorkload;
    private final ObjIntConsumer<Flow> onSent;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** The workload's pending connection request, or null once it has been handled. */
    private @Nullable TcpRequest request;

    private Way way = Way.DIRECT;

    /** Whether the channel only tests that the host may connect to itself, before the {@link Way#HOST_LINK} is used. */
    private boolean isProbing;

    private @Nullable SocketChannel externalChannel;
    private @Nullable WatchedSocket watched;

    /** The TCP connection to the workload, or null until the external host has accepted the outgoing connection. */
    private volatile @Nullable TcpConnection workloadConnection;

    /** Copies data between the two connections. Null until the external host has accepted the outgoing connection. */
    private volatile @Nullable SocketRelay relay;

    private volatile @Nullable SilenceMirror mirror;
    private long began;
    private boolean isFinishing;
    private boolean isClosed;

    /**
     * Creates a relay for a workload that has already {@linkplain GatewayClient#tryQueueAttempt queued an
     * attempt}.
     *
     * @param host the user-space socket stack that received the connection request
     * @param budget the memory budget in which {@link #CONNECTING_MEMORY} has been reserved; the relay releases the
     *     reservation
     * @param onSent receives the length of the workload's SYN, unless the gateway refuses it
     */
    TcpRelay(
            HostSockets sockets,
            TaskLane lane,
            SocketStack host,
            BufferBudget budget,
            Dialer dialer,
            GatewayClient client,
            TcpRequest request,
            Consumer<IpPacket> toWorkload,
            ObjIntConsumer<Flow> onSent) {
        this.sockets = sockets;
        this.lane = lane;
        this.host = host;
        this.budget = budget;
        this.dialer = dialer;
        this.client = client;
        this.flow = new Flow(request.client(), request.clientPort(), request.target(), request.targetPort());
        this.request = request;
        this.toWorkload = toWorkload;
        this.onSent = onSent;
    }

    Flow flow() {
        return flow;
    }

    /** See {@link SocketRelay#leavesTimeWait}. */
    boolean leavesTimeWait() {
        SocketRelay currentRelay = relay;
        return currentRelay != null && currentRelay.leavesTimeWait();
    }

    /**
     * Starts a non-blocking connect to the external host.
     *
     * @param isAllowed whether the egress rules, which may have changed while this task waited, still allow the flow
     */
    void connect(boolean isAllowed) {
        client.dequeueAttempt();
        began = sockets.now();
        if (client.isDetached()) {
            end();
            return;
        }
        if (!isAllowed || !client.admitsConnection()) {
            refuse();
            return;
        }
        try {
            way = dialer.wayFor(client, IpProtocol.TCP, flow, began);
            if (way == Way.REFUSED || !client.tryConnect(this, began)) {
                refuse();
                return;
            }
            isProbing = way == Way.HOST_LINK;
            onSent.accept(
                    flow, host.withTcp(_ -> Objects.requireNonNull(request).headerLength()));
            dial(Way.DIRECT);
            // a RuntimeException means that the host does not support this IP version
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
    }

    private void dial(Way through) throws IOException {
        SocketChannel channel = sockets.openEgress(() -> dialer.openTcp(through));
        externalChannel = channel;
        channel.setOption(StandardSocketOptions.SO_LINGER, 0); // See RelayedSocket.
        if (isProbing) {
            Dialer.makeHalfOpen(channel);
        }
        // Disable Nagle's algorithm: the original sender has already decided when to flush.
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        int receiveBuffer = budget.kernelReceiveBuffer();
        if (receiveBuffer > 0) {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, receiveBuffer);
        }
        watched = sockets.register(channel, SelectionKey.OP_CONNECT, lane, this);
        if (channel.connect(new InetSocketAddress(flow.target().toInetAddress(), flow.targetPort()))) {
            connected(channel);
        }
    }

    private void connected(SocketChannel channel) throws IOException {
        if (isProbing) {
            isProbing = false;
            channel.close();
            dial(way);
        } else {
            established();
        }
    }

    @Override
    public void ready() {
        SocketChannel channel = externalChannel;
        SocketRelay currentRelay = relay;
        if (currentRelay != null || channel == null) {
            if (currentRelay != null) {
                currentRelay.ready();
            }
            relay(/* isFromOutside= */ true);
            return;
        }
        try {
            if (channel.finishConnect()) {
                connected(channel);
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /**
     * Reports a failed connection attempt to the workload. "Connection refused" is reported as a TCP reset, a timeout
     * is not reported, and any other error is reported as ICMP "host unreachable".
     */
    private void fail(Exception reason) {
        TcpRequest pending = request;
        if (pending == null) {
            end();
            return;
        }
        boolean isRefusalOrTimeout = reason instanceof ConnectException;
        if (isRefusalOrTimeout && SocketError.ECONNREFUSED.isCauseOf(reason)) {
            refuse();
        } else if (!isRefusalOrTimeout) {
            toWorkload.accept(Unreachable.HOST.error(flow, IpProtocol.TCP, pending.sequence()));
        }
        end();
    }

    private void refuse() {
        TcpRequest pending = Objects.requireNonNull(request);
        host.withTcp(_ -> {
            pending.refuse();
            return true;
        });
        end();
    }

    @Override
    public void sweep(long nowNanos) {
        if (request != null && nowNanos - began >= CONNECT_TIMEOUT) {
            end();
        }
    }

    private void established() {
        if (!client.admitsConnection()) {
            refuse();
            return;
        }
        client.onConnected(this);
        TcpRequest pending = request;
        request = null;
        if (pending != null) {
            budget.release(CONNECTING_MEMORY);
        }
        SocketChannel channel = externalChannel;
        if (pending != null && channel != null) {
            workloadConnection = host.withTcp(_ -> accept(pending)).orElse(null);
            relay = new SocketRelay(host, channel);
        }
        TcpConnection workload = workloadConnection;
        if (workload == null || channel == null) {
            end();
        } else {
            mirror = new SilenceMirror(sockets, host, workload, () -> dialer.unanswered(way, channel));
            relay();
        }
    }

    private Optional<TcpConnection> accept(TcpRequest pending) {
        TcpConnection accepted = pending.accept(this::onWorkloadChanged);
        if (accepted != null) {
            accepted.immediate(true);
            accepted.keepCompleteInput(true);
            accepted.keepAlive(SocketRelay.SILENCE);
            accepted.allowEviction(() -> Evictions.report(sockets, "gateway"));
        }
        return Optional.ofNullable(accepted);
    }

    /**
     * Handles a state change of the workload's connection. Called on any thread with the stack's lock held; does not
     * block.
     */
    private void onWorkloadChanged() {
        SocketRelay currentRelay = relay;
        TcpConnection workload = workloadConnection;
        SilenceMirror currentMirror = mirror;
        if (currentRelay == null
                || workload == null
                || currentMirror == null
                || currentRelay.isConcerned(workload)
                || currentMirror.hasNewProbe()) {
            schedule();
        }
    }

    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            lane.execute(this::relay);
        }
    }

    private void relay() {
        relay(/* isFromOutside= */ false);
    }

    private void relay(boolean isFromOutside) {
        isScheduled.set(false); // Clear the flag first, so that any later state change schedules this method again.
        TcpConnection workload = workloadConnection;
        SocketChannel channel = externalChannel;
        SocketRelay currentRelay = relay;
        if (isClosed || workload == null || channel == null || currentRelay == null) {
            return;
        }
        try {
            boolean hasMore = currentRelay.carry(workload, sockets.buffer());
            if (currentRelay.isOver()) {
                closeIfDelivered(workload, channel);
            } else if (watched != null) {
                watched.watch(currentRelay.operations());
                Objects.requireNonNull(mirror).onEvent(isFromOutside);
            }
            if (hasMore) {
                schedule();
            }
        } catch (IOException e) {
            end(); // An I/O error on either connection resets both.
        }
    }

    private void closeIfDelivered(TcpConnection workload, SocketChannel channel) throws IOException {
        // The kernel sends a closed socket's data, but the link to the host exists only as long as the node.
        if ((isFinishing && queuedOnLink(channel) > 0) || host.withTcp(_ -> workload.unacknowledgedBytes() > 0)) {
            Objects.requireNonNull(watched).watch(0);
            return;
        }
        channel.close(); // Only the workload's final ACK may still be outstanding.
        boolean isClosed = host.withTcp(_ -> {
            if (workload.state() == TcpState.TIME_WAIT) {
                // Skip TIME_WAIT without sending anything. The workload is a single hop away, so no delayed segments
                // can arrive.
                workload.abort();
            }
            return workload.state() == TcpState.CLOSED;
        });
        if (isClosed) {
            end();
        }
    }

    private int queuedOnLink(SocketChannel channel) {
        return way == Way.HOST_LINK && channel.isOpen() ? dialer.unacknowledged(way, channel) : 0;
    }

    @Override
    public boolean hasInboundStream() {
        TcpConnection workload = workloadConnection;
        SocketChannel channel = externalChannel;
        SocketRelay currentRelay = relay;
        if (isClosed || workload == null || channel == null || currentRelay == null) {
            return false;
        }
        return currentRelay.isDeliveringToConnection(workload, () -> dialer.hasPeerClosed(way, channel));
    }

    @Override
    public long outboundBytes() {
        TcpConnection workload = workloadConnection;
        SocketChannel channel = externalChannel;
        SocketRelay currentRelay = relay;
        if (isClosed || workload == null || channel == null || currentRelay == null) {
            return 0;
        }
        return currentRelay.hasPassedFin() ? queuedOnLink(channel) : currentRelay.bytesForSocket(workload);
    }

    @Override
    public boolean isFinishing() {
        return isFinishing && !isClosed;
    }

    @Override
    public void finish() {
        TcpConnection workload = workloadConnection;
        SocketChannel channel = externalChannel;
        SocketRelay currentRelay = relay;
        if (isFinishing || isClosed) {
            return;
        }
        if (workload == null || channel == null || currentRelay == null || !SocketRelay.abandon(host, workload)) {
            end();
        } else {
            isFinishing = true;
            StallWatch.start(
                    sockets,
                    this,
                    () -> currentRelay.bytesToSocket() - queuedOnLink(channel),
                    "port " + flow.targetPort() + " of " + flow.target());
        }
    }

    /** Like {@link #end}, but also discards a complete stream that the kernel has yet to send. */
    void reset() {
        SocketChannel channel = externalChannel;
        try {
            if (channel != null && channel.isOpen()) {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException e) {
            // Ignored: the external host has already reset the socket.
        }
        end();
    }

    /** Resets both connections, except that the kernel still delivers a stream whose FIN it has got. */
    @Override
    public void end() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        client.onClosed(this, sockets.now());
        host.withTcp(_ -> {
            if (request != null) {
                request.ignore();
                request = null;
                budget.release(CONNECTING_MEMORY);
            }
            if (workloadConnection != null) {
                workloadConnection.onChange(() -> {});
                workloadConnection.keepCompleteInput(false);
                workloadConnection.abort();
            }
            return true;
        });
        try {
            if (externalChannel != null) {
                externalChannel.close();
            }
        } catch (IOException e) {
            // Ignored: the socket is closed even if this call fails.
        }
    }
}
