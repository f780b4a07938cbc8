package io.dunlin.tcp.sockets.internal;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a non-blocking connection attempt that has had no response for {@link TcpSockets#NEIGHBOR_TIMEOUT}, if no
 * endpoint has its destination address. The wait uses the JDK's shared timer, because a thread for each
 * attempt could be a platform thread. Thread-safe.
 */
final class NeighborCheck {
    private static final Executor CHECKS = BlockingThreads.pool("dunlin-neighbor-check", 4);

    private final SocketStack host;
    private final TcpConnection attempt;
    private final InetAddress remote;
    private final CompletableFuture<Boolean> isDue = new CompletableFuture<>();
    private volatile @Nullable NoRouteToHostException failure;

    private NeighborCheck(SocketStack host, TcpConnection attempt, InetAddress remote) {
        this.host = host;
        this.attempt = attempt;
        this.remote = remote;
    }

    static NeighborCheck start(SocketStack host, TcpConnection attempt, InetAddress remote) {
        var check = new NeighborCheck(host, attempt, remote);
        var _ = check.isDue
                .completeOnTimeout(true, TcpSockets.NEIGHBOR_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .thenAccept(check::onWaitEnded);
        return check;
    }

    /** The check may block, so it runs in a pool. If no thread can start, the attempt ends with TCP's own timeout. */
    private void onWaitEnded(boolean hasTimedOut) {
        if (hasTimedOut) {
            CHECKS.execute(this::run);
        }
    }

    private void run() {
        try {
            host.tcpSockets().requireNeighbor(remote);
        } catch (NoRouteToHostException e) {
            abort(e);
        }
    }

    private void abort(NoRouteToHostException cause) {
        host.lock();
        try {
            if (attempt.state() == TcpState.SYN_SENT) {
                failure = cause;
                attempt.abort();
            }
        } finally {
            host.unlock();
        }
    }

    void cancel() {
        isDue.complete(false);
    }

    /** Throws if the check has aborted the attempt. */
    void requirePassed() throws NoRouteToHostException {
        NoRouteToHostException cause = failure;
        if (cause != null) {
            throw new NoRouteToHostException(cause.getMessage());
        }
    }
}
