package io.dunlin.overlay.settings;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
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

    private static final long RETRY_MILLIS = 250;

    private final Optional<Duration> limit;
    private final Wording wording;
    private final LongSupplier nanoClock;
    private final Consumer<String> report;
    private final long startedAt;

    private @Nullable String obstacle;
    private @Nullable String reported;
    private long blockedAt;

    /**
     * Starts the clock.
     *
     * @param limit the time limit, or empty to wait until the user gives up
     * @param report receives a line for each obstacle that lasts
     */
    public Progress(Optional<Duration> limit, Wording wording, LongSupplier nanoClock, Consumer<String> report) {
        this.limit = limit;
        this.wording = wording;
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

    /** Records why an attempt has failed, and sleeps until the next one is due. */
    public void retryAfter(String reason) throws InterruptedException {
        blockedBy(reason);
        Thread.sleep(RETRY_MILLIS);
    }

    /** Reports a later event that the user may be waiting for, in the place where the start was reported. */
    public void announce(String line) {
        report.accept(line);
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
    public void check() throws IOException {
        newObstacle().ifPresent(report);
    }

    private synchronized Optional<String> newObstacle() throws IOException {
        long now = nanoClock.getAsLong();
        if (obstacle == null || now - blockedAt < NORMAL_DELAY.toNanos()) {
            return Optional.empty();
        }
        Duration elapsed = Duration.ofNanos(now - startedAt);
        if (limit.isPresent() && elapsed.compareTo(limit.get()) >= 0) {
            throw new IOException(obstacle + " (gave up after " + elapsed.toSeconds() + " s; the option "
                    + wording.option("wait") + " sets the limit)");
        }
        if (obstacle.equals(reported)) {
            return Optional.empty();
        }
        reported = obstacle;
        return Optional.of(
                limit.map(time -> "waiting up to " + time.toSeconds() + " s: ").orElse("") + obstacle);
    }
}
