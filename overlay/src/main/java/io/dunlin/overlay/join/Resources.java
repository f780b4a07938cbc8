package io.dunlin.overlay.join;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.ReentrantLock;

/** Closes what a member has started, in reverse order. It can be closed at any step of the start. Thread-safe. */
public final class Resources implements Closeable {
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private final Deque<Closeable> open = new ArrayDeque<>();
    private boolean isClosed;

    /**
     * Takes ownership of a resource.
     *
     * @throws IOException if the start has been given up, after closing the resource
     */
    public void add(Closeable resource) throws IOException {
        lock.lock();
        try {
            open.push(resource);
            if (isClosed) {
                close();
                throw new IOException("the node was closed while it was starting");
            }
        } finally {
            lock.unlock();
        }
    }

    /** Closes all resources, even if some fail. Idempotent; a concurrent call blocks until the first has finished. */
    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            isClosed = true;
            if (!open.isEmpty()) {
                try (Closeable _ = this) { // This closes the rest.
                    open.pop().close();
                }
            }
        } finally {
            lock.unlock();
        }
    }
}
