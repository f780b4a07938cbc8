package io.dunlin.agent.node;

import io.dunlin.agent.log.Console;
import java.util.ArrayDeque;
import java.util.Deque;

/** Closes what the agent has started, in reverse order. The JVM can exit at any step of the start. Thread-safe. */
final class Resources {
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private boolean isClosed;

    /** Takes ownership of a resource. If the JVM is already exiting, the resource is closed at once. */
    synchronized void add(AutoCloseable resource) {
        open.push(resource);
        if (isClosed) {
            close();
        }
    }

    /** Closes all resources, and reports those that fail. */
    synchronized void close() {
        isClosed = true;
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (Exception e) {
                Console.log(Console.Level.WARN, "the node did not stop cleanly", e);
            }
        }
    }
}
