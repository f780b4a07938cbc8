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
 * Limits how many requests of one kind are executed and answered at a time, and with that the memory of their answers. Further requests wait in the
 * order of their arrival. While one waits, a client that does not read its answer is disconnected. Thread-safe.
 */
final class Lane {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Semaphore permits;
    private final Set<SocketChannel> holders = ConcurrentHashMap.newKeySet();

    /** Held by the first in line, so that polling for stalled clients does not cost it its place. */
    private final ReentrantLock head = new ReentrantLock(true);

    Lane(int width) {
        this.permits = new Semaphore(width);
    }

    /** Waits for a place, which the caller must give up by {@link #leave}. */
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

    /** Takes a place only if one is free. */
    boolean tryEnter(SocketChannel connection) {
        return permits.tryAcquire() && holders.add(connection);
    }

    void leave(SocketChannel connection) {
        holders.remove(connection);
        permits.release();
    }
}
