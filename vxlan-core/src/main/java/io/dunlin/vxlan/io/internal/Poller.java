package io.dunlin.vxlan.io.internal;

import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.Signal;
import java.io.IOException;

/**
 * Waits until one of several devices and sockets has packets to receive. All methods except {@link #raise} are confined
 * to the worker thread. Until the worker starts, the thread that creates the worker may call them instead.
 */
public interface Poller extends Signal, AutoCloseable {
    /**
     * Registers a packet source with its handler. {@link #ready} returns the handler, {@code duty}, whenever the source
     * has packets to receive.
     */
    void add(Pollable source, Duty duty) throws IOException;

    /**
     * Deregisters a packet source. Must be called before the source is closed. The source's handler is not run again,
     * even by a caller that is still iterating over the results of the last {@link #poll}.
     */
    void remove(Pollable source) throws IOException;

    /**
     * Waits until a source is ready, {@link #raise} is called, or the timeout elapses.
     *
     * @param timeoutNanos the timeout in nanoseconds; 0 returns immediately, and a negative value waits indefinitely
     * @return the number of ready sources
     */
    int poll(long timeoutNanos) throws IOException;

    /** Returns the handler of the {@code index}-th packet source that the last {@link #poll} found ready. */
    Duty ready(int index);

    /** Closes the poller, but not its sources, and ends a {@link #poll} that is blocked. Idempotent. */
    @Override
    void close();

    /** The handler that a worker runs when a source is ready. */
    @FunctionalInterface
    interface Duty {
        /**
         * Receives and processes one batch.
         *
         * @return the number of packets processed
         * @throws IOException if the source has failed permanently and must be removed
         */
        int run(long nowNanos) throws IOException;
    }
}
