package io.dunlin.netty;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.tcp.sockets.internal.TcpSockets;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A channel's pending connection attempt. The attempt includes name resolution, so resolution time counts toward the
 * connect timeout. Confined to the channel's event loop.
 */
final class ConnectAttempt {
    private static final Executor LOOKUPS = BlockingThreads.pool("dunlin-netty-resolver", 64);
    private static final Executor NEIGHBOR_CHECKS = BlockingThreads.pool("dunlin-neighbor-check", 4);

    private final Channel channel;
    private final InetSocketAddress remote;
    private final ChannelPromise promise;
    private @Nullable Future<?> timeout;
    private @Nullable Future<?> neighborCheck;

    ConnectAttempt(Channel channel, InetSocketAddress remote, ChannelPromise promise) {
        this.channel = channel;
        this.remote = remote;
        this.promise = promise;
    }

    /** Returns the remote address as the application specified it. */
    InetSocketAddress remote() {
        return remote;
    }

    /**
     * Starts the timeout and resolves the remote address.
     *
     * @param onResolved receives the resolved address
     * @param onFailure receives the cause if the name is unknown, the attempt times out, or the application cancels it
     */
    void begin(SocketStack host, Consumer<InetSocketAddress> onResolved, Consumer<Throwable> onFailure) {
        int millis = channel.config().getConnectTimeoutMillis();
        if (millis > 0) {
            var timeoutException =
                    new ConnectTimeoutException("connection timed out after " + millis + " ms: " + remote);
            timeout = channel.eventLoop()
                    .schedule(() -> onFailure.accept(timeoutException), millis, TimeUnit.MILLISECONDS);
        }
        promise.addListener(done -> {
            if (done.isCancelled()) {
                onFailure.accept(new CancellationException());
            }
        });
        if (!remote.isUnresolved()) {
            onResolved.accept(remote);
            return;
        }
        Promise<InetAddress> address = channel.eventLoop().newPromise();
        address.addListener(_ -> {
            if (address.isSuccess()) {
                onResolved.accept(new InetSocketAddress(address.getNow(), remote.getPort()));
            } else {
                onFailure.accept(address.cause());
            }
        });
        LOOKUPS.execute(() -> resolve(host, address));
    }

    private void resolve(SocketStack host, Promise<InetAddress> address) {
        try {
            address.setSuccess(host.resolve(remote.getHostString()));
        } catch (UnknownHostException | RuntimeException e) {
            address.setFailure(e);
        }
    }

    /**
     * Schedules a delayed reachability check. The check fails the connection attempt if it is still pending and the
     * destination address is not assigned to any endpoint. The check may block, so it runs outside the event loop.
     */
    void watchNeighbor(SocketStack host, InetSocketAddress address, Consumer<Throwable> onFailure) {
        Promise<Boolean> assigned = channel.eventLoop().newPromise();
        assigned.addListener(_ -> {
            if (!assigned.isSuccess()) {
                onFailure.accept(assigned.cause());
            }
        });
        Runnable check = () -> {
            try {
                host.tcpSockets().requireNeighbor(address.getAddress());
                assigned.setSuccess(true);
            } catch (NoRouteToHostException e) {
                assigned.setFailure(e);
            }
        };
        neighborCheck = channel.eventLoop()
                .schedule(
                        () -> NEIGHBOR_CHECKS.execute(check),
                        TcpSockets.NEIGHBOR_TIMEOUT.toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    /** Marks the connection attempt as successful. Returns false if the application has already cancelled it. */
    boolean succeed() {
        cancelTimers();
        return promise.trySuccess();
    }

    void fail(Throwable cause) {
        cancelTimers();
        promise.tryFailure(cause);
    }

    private void cancelTimers() {
        if (timeout != null) {
            timeout.cancel(false);
        }
        if (neighborCheck != null) {
            neighborCheck.cancel(false);
        }
    }
}
