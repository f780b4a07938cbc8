package io.dunlin.tcp.sockets.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * The complete streams that some relays or kernels had accepted, but not yet delivered, at one moment. Later streams are not
 * included, so that a wait ends on a busy port too.
 */
@FunctionalInterface
public interface PendingStreams {
    /** How long a close waits for such streams if it keeps something else waiting, such as a restart. */
    Duration TIMEOUT = Duration.ofSeconds(20);

    Duration POLL_INTERVAL = Duration.ofMillis(10);

    PendingStreams NONE = () -> 0;

    /** Returns how many of the streams are still being delivered. */
    int remaining() throws IOException;

    /**
     * Waits until all streams have been delivered, or the timeout has passed. The wait is uninterruptible, and the interrupt
     * status is preserved.
     *
     * @return the number of streams that remain
     */
    static int await(List<? extends PendingStreams> all, long timeoutNanos, LongSupplier nanoClock) throws IOException {
        long began = nanoClock.getAsLong();
        boolean wasInterrupted = false;
        try {
            while (true) {
                wasInterrupted |= Thread.interrupted();
                int remaining = 0;
                for (PendingStreams streams : all) {
                    remaining += streams.remaining();
                }
                if (remaining == 0 || nanoClock.getAsLong() - began >= timeoutNanos) {
                    return remaining;
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
