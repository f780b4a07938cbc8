package io.dunlin.vxlan.io;

/** Wakes a worker that may be waiting for packets. Cheap if the worker is not blocked. Thread-safe. */
@FunctionalInterface
public interface Signal {
    /** Wakes the worker. Call this after publishing the data that the worker should see. */
    void raise();
}
