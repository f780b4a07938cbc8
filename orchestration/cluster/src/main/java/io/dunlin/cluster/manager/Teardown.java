package io.dunlin.cluster.manager;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** Closes what has been started, in reverse order, even if one of the steps fails. Thread-safe. */
final class Teardown implements Closeable {
    private final Deque<Closeable> steps = new ArrayDeque<>();

    synchronized void add(Closeable step) {
        steps.push(step);
    }

    /** Forgets the steps, because the start that they would have undone has succeeded. */
    synchronized void cancel() {
        steps.clear();
    }

    @Override
    public synchronized void close() throws IOException {
        if (!steps.isEmpty()) {
            try (Closeable _ = this) {
                steps.pop().close();
            }
        }
    }
}
