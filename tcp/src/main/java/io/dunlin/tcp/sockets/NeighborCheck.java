package io.dunlin.tcp.sockets;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import java.net.NoRouteToHostException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a non-blocking connection attempt that has had no response for {@link TcpSockets#NEIGHBOR_TIMEOUT}, if no
 * endpoint has its destination address. The check may block, so it runs on a virtual thread. Thread-safe.
 */
final class NeighborCheck {
    private final SocketHost host;
    private final TcpConnection attempt;
    private final Thread thread;
    private volatile boolean isCancelled;
    private volatile @Nullable NoRouteToHostException failure;

    private NeighborCheck(SocketHost host, TcpConnection attempt) {
        this.host = host;
        this.attempt = attempt;
        this.thread = Thread.ofVirtual()
                .name("dunlin-connect")
                .inheritInheritableThreadLocals(false)
                .unstarted(this::run);
    }

    static NeighborCheck start(SocketHost host, TcpConnection attempt) {
        var check = new NeighborCheck(host, attempt);
        check.thread.start();
        return check;
    }

    private void run() {
        long remaining = TcpSockets.NEIGHBOR_TIMEOUT.toNanos();
        long deadline = System.nanoTime() + remaining;
        for (; remaining > 0 && !isCancelled; remaining = deadline - System.nanoTime()) {
            LockSupport.parkNanos(remaining);
        }
        try {
            if (!isCancelled) {
                host.tcpSockets().requireNeighbor(attempt.remoteAddress().toInetAddress());
            }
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
        isCancelled = true;
        LockSupport.unpark(thread);
    }

    /** Throws if the check has aborted the attempt. */
    void requirePassed() throws NoRouteToHostException {
        NoRouteToHostException cause = failure;
        if (cause != null) {
            throw new NoRouteToHostException(cause.getMessage());
        }
    }
}
