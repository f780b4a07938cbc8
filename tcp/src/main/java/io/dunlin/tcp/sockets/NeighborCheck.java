package io.dunlin.tcp.sockets;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import java.net.NoRouteToHostException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a non-blocking connection attempt that has had no response for {@link TcpSockets#NEIGHBOR_TIMEOUT}, if no
 * endpoint has its destination address. The check may block, so it runs on its own thread. That is a virtual thread on
 * every JDK, because each attempt has one, and nothing waits for it. Thread-safe.
 */
final class NeighborCheck {
    private final SocketHost host;
    private final TcpConnection attempt;
    private final Thread thread;
    private final CountDownLatch cancelled = new CountDownLatch(1);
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
        try {
            if (!cancelled.await(TcpSockets.NEIGHBOR_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                host.tcpSockets().requireNeighbor(attempt.remoteAddress().toInetAddress());
            }
        } catch (NoRouteToHostException e) {
            abort(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The attempt then ends with TCP's own timeout.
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
        cancelled.countDown();
    }

    /** Throws if the check has aborted the attempt. */
    void requirePassed() throws NoRouteToHostException {
        NoRouteToHostException cause = failure;
        if (cause != null) {
            throw new NoRouteToHostException(cause.getMessage());
        }
    }
}
