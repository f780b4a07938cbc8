package io.dunlin.daemon.api;

import io.dunlin.node.local.LocalServer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A concurrency limiter for one kind of control request. The limit also bounds the memory used by replies. Excess
 * requests wait in FIFO order. While a request is waiting, stalled clients that hold a permit but do not read their
 * reply are disconnected. Thread-safe.
 */
final class Lane {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Semaphore permits;
    private final Set<SocketChannel> holders = ConcurrentHashMap.newKeySet();

    /**
     * The fair lock held by the request at the head of the wait queue, so that this request keeps its position while it
     * polls for stalled clients.
     */
    private final ReentrantLock head = new ReentrantLock(true);

    Lane(int width) {
        this.permits = new Semaphore(width);
    }

    /** Waits for a permit, which the caller must release with {@link #leave}. */
    void enter(LocalServer server, SocketChannel connection) throws IOException {
        head.lock();
        try {
            while (connection.isOpen()) {
                if (permits.tryAcquire(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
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
            head.unlock();
        }
    }

    /** Tries to acquire a permit without blocking, and returns whether it succeeded. */
    boolean tryEnter(SocketChannel connection) {
        return permits.tryAcquire() && holders.add(connection);
    }

    void leave(SocketChannel connection) {
        holders.remove(connection);
        permits.release();
    }
}
