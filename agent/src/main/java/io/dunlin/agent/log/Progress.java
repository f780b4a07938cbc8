package io.dunlin.agent.log;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what keeps the node from starting. The starting thread names each obstacle and keeps trying. Another thread
 * calls {@link #check}, so that the time limit also applies to calls that block. Thread-safe.
 */
public final class Progress {
    /**
     * An obstacle that lasts for less than this is part of a normal start. It is neither reported nor fatal, so a short
     * time limit does not fail a JVM that is merely slow.
     */
    private static final Duration NORMAL_DELAY = Duration.ofMillis(2500);

    private final Duration limit;
    private final LongSupplier nanoClock;
    private final Consumer<String> report;
    private final long startedAt;

    private @Nullable String obstacle;
    private @Nullable String reported;
    private long blockedAt;

    /**
     * Starts the clock.
     *
     * @param report receives a line for each obstacle that lasts
     */
    public Progress(Duration limit, LongSupplier nanoClock, Consumer<String> report) {
        this.limit = limit;
        this.nanoClock = nanoClock;
        this.report = report;
        this.startedAt = nanoClock.getAsLong();
    }

    /** Records why the current step has not finished, in words that can serve as the final error message. */
    public synchronized void blockedBy(String reason) {
        if (obstacle == null) {
            blockedAt = nanoClock.getAsLong();
        }
        obstacle = reason;
    }

    /** Records that the current step has finished. */
    public synchronized void advance() {
        obstacle = null;
    }

    /**
     * Reports a lasting obstacle once.
     *
     * @throws IOException if the time limit has passed
     */
    public synchronized void check() throws IOException {
        long now = nanoClock.getAsLong();
        if (obstacle == null || now - blockedAt < NORMAL_DELAY.toNanos()) {
            return;
        }
        Duration elapsed = Duration.ofNanos(now - startedAt);
        if (elapsed.compareTo(limit) >= 0) {
            throw new IOException(
                    obstacle + " (gave up after " + elapsed.toSeconds() + " s; the option wait sets the limit)");
        }
        if (!obstacle.equals(reported)) {
            reported = obstacle;
            report.accept("waiting up to " + limit.toSeconds() + " s: " + obstacle);
        }
    }
}
