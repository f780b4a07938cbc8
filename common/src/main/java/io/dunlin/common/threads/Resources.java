package io.dunlin.common.threads;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Closes what a node has started, in reverse order. It can be closed at any step of the start. Thread-safe. */
public final class Resources implements Closeable {
    // Guarded by this object's monitor.
    private final Deque<Closeable> open = new ArrayDeque<>();
    private boolean isClosed;

    /** Takes ownership of resources that have been opened in this order. */
    public Resources(Closeable... opened) {
        List.of(opened).forEach(open::push);
    }

    /**
     * Takes ownership of a resource.
     *
     * @throws IOException if the start has been given up, after closing the resource
     */
    public synchronized void add(Closeable resource) throws IOException {
        open.push(resource);
        if (isClosed) {
            close();
            throw new IOException("the node was closed while it was starting");
        }
    }

    /** Gives up the resources without closing them, because the start that they would have undone has succeeded. */
    public synchronized void release() {
        open.clear();
    }

    public synchronized boolean isClosed() {
        return isClosed;
    }

    /** Closes all resources, even if some fail. Idempotent; a concurrent call blocks until the first has finished. */
    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        if (!open.isEmpty()) {
            try (Closeable _ = this) { // This closes the rest.
                open.pop().close();
            }
        }
    }
}
