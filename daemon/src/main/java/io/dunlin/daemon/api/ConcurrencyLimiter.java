package io.dunlin.daemon.api;

import io.dunlin.common.threads.Flag;
import io.dunlin.node.local.LocalServer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the number of concurrent control requests of one kind, which also bounds the memory used by replies. Excess
 * requests wait in FIFO order. While a request is waiting, any client that holds a permit but has stopped reading its
 * reply is disconnected. Thread-safe.
 */
final class ConcurrencyLimiter {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Semaphore permits;
    private final Flag released = new Flag();
    private final Set<SocketChannel> holders = ConcurrentHashMap.newKeySet();

    /**
     * A fair lock that keeps waiting requests in FIFO order. The first request in the queue holds it, and so keeps its
     * position while it polls for stalled clients.
     */
    private final ReentrantLock queueLock = new ReentrantLock(true);

    ConcurrencyLimiter(int maxPermits) {
        this.permits = new Semaphore(maxPermits);
    }

    /** Waits for a permit, which the caller must release with {@link #release}. */
    void acquire(LocalServer server, SocketChannel connection) throws IOException {
        queueLock.lock();
        try {
            while (connection.isOpen()) {
                if (awaitPermit()) {
                    holders.add(connection);
                    return;
                }
                for (SocketChannel holder : holders) {
                    server.closeIfStalled(holder);
                }
            }
            throw new ClosedChannelException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        } finally {
            queueLock.unlock();
        }
    }

    /** Does not use the semaphore's own timeout, which a full heap disables. */
    private boolean awaitPermit() throws InterruptedException {
        if (permits.tryAcquire()) {
            return true;
        }
        released.awaitAndClear(POLL_INTERVAL.toNanos());
        return permits.tryAcquire();
    }

    /** Tries to acquire a permit without blocking, and returns whether it succeeded. */
    boolean tryAcquire(SocketChannel connection) {
        return permits.tryAcquire() && holders.add(connection);
    }

    void release(SocketChannel connection) {
        holders.remove(connection);
        permits.release();
        released.set();
    }
}
