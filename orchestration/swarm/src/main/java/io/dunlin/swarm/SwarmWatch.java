package io.dunlin.swarm;

import java.util.concurrent.CompletableFuture;

/**
 * A subscription to a swarm's events. Thread-safe. Only the library implements this interface, and later versions may
 * add methods.
 */
public interface SwarmWatch extends AutoCloseable {
    /** The number of undelivered events at which a watch ends. */
    int MAX_BACKLOG = 16_384;

    /**
     * Returns a future that completes after the last call of the listener. It completes normally if the watch or its
     * node has been closed, and exceptionally if the listener has thrown an exception or has fallen
     * {@value #MAX_BACKLOG} events behind. A watch never skips an event and continues.
     */
    CompletableFuture<Void> ended();

    /** Ends the watch without waiting. The events that have occurred so far are still delivered. */
    @Override
    void close();
}
