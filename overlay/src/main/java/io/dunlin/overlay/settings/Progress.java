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

    /**
     * How long a peer that accepts connections may delay the start, unless the user has set a limit. It is bounded because
     * the peer may be another program, which never responds.
     */
    private static final Duration SLOW_PEER_LIMIT = Duration.ofMinutes(5);

    public static final Duration DEFAULT_LIMIT = Duration.ofSeconds(30);

    private static final long RETRY_MILLIS = 250;

    private final Optional<Duration> limit;
    private final boolean awaitsSlowPeers;
    private final Wording wording;
    private final LongSupplier nanoClock;
    private final Consumer<String> report;
    private final Consumer<String> warnings;
    private final long startedAt;

    private @Nullable String obstacle;
    private @Nullable String reported;
    private long blockedAt;
    private boolean isRefused;
    private boolean isPeerSlow;
    private long slowSince;

    /** The time lost to slow peers, which later steps need not make up for. */
    private long excusedNanos;

    /**
     * Starts the clock of a start that waits until the user gives up.
     *
     * @param report receives a line for each obstacle that lasts
     */
    public static Progress unlimited(Wording wording, LongSupplier nanoClock, Consumer<String> report) {
        return new Progress(Optional.empty(), false, wording, nanoClock, report, report);
    }

    /**
     * Like {@link #unlimited}, with the user's time limit, or else a default that a slow peer extends.
     *
     * @param warnings receives the lines about a {@linkplain #refusedBy refusal} that lasts
     */
    public static Progress limited(
            Optional<Duration> given,
            Wording wording,
            LongSupplier nanoClock,
            Consumer<String> report,
            Consumer<String> warnings) {
        return new Progress(
                Optional.of(given.orElse(DEFAULT_LIMIT)), given.isEmpty(), wording, nanoClock, report, warnings);
    }

    private Progress(
            Optional<Duration> limit,
            boolean awaitsSlowPeers,
            Wording wording,
            LongSupplier nanoClock,
            Consumer<String> report,
            Consumer<String> warnings) {
        this.warnings = warnings;
        this.limit = limit;
        this.awaitsSlowPeers = awaitsSlowPeers;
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
        isRefused = false;
        excuseSlowPeer();
    }

    /**
     * Like {@link #blockedBy}, for a node that refuses this one. It may belong to another cluster, and have an address that
     * DNS still lists for ours, so the start continues if the user has asked for a wait.
     *
     * @throws JoinRefusedException if the user has set no time limit
     */
    public synchronized void refusedBy(JoinRefusedException refusal) throws JoinRefusedException {
        if (limit.isEmpty() || awaitsSlowPeers) {
            throw refusal;
        }
        blockedBy(String.valueOf(refusal.getMessage()));
        isRefused = true;
    }

    /** Like {@link #blockedBy}, for a peer that is known to be there, and therefore gets more time. */
    public synchronized void blockedBySlowPeer(String reason) {
        blockedBy(reason);
        isPeerSlow = awaitsSlowPeers;
        slowSince = nanoClock.getAsLong();
    }

    private void excuseSlowPeer() {
        if (isPeerSlow) {
            excusedNanos += nanoClock.getAsLong() - slowSince;
            isPeerSlow = false;
        }
    }

    /** Returns whether the time limit has passed. */
    public boolean isOverdue() {
        return limit.isPresent()
                && Duration.ofNanos(nanoClock.getAsLong() - startedAt).compareTo(limit.get()) >= 0;
    }

    /** Records why an attempt has failed, and sleeps until the next one is due. */
    public void retryAfter(String reason) throws InterruptedException {
        blockedBy(reason);
        awaitRetry();
    }

    /** Sleeps until the next attempt is due. */
    public void awaitRetry() throws InterruptedException {
        Thread.sleep(RETRY_MILLIS);
    }

    /** Reports a later event that the user may be waiting for, in the place where the start was reported. */
    public void announce(String line) {
        report.accept(line);
    }

    /** Records that the current step has finished. */
    public synchronized void advance() {
        excuseSlowPeer();
        obstacle = null;
    }

    /**
     * Reports a lasting obstacle once.
     *
     * @throws IOException if the time limit has passed
     */
    public void check() throws IOException {
        newObstacle().ifPresent(line -> (line.isWarning() ? warnings : report).accept(line.text()));
    }

    private record Line(String text, boolean isWarning) {}

    private synchronized Optional<Line> newObstacle() throws IOException {
        long now = nanoClock.getAsLong();
        if (obstacle == null || now - blockedAt < NORMAL_DELAY.toNanos()) {
            return Optional.empty();
        }
        Duration elapsed = Duration.ofNanos(now - startedAt);
        Optional<Duration> allowed = isPeerSlow ? Optional.of(SLOW_PEER_LIMIT) : limit;
        if (allowed.isPresent()
                && elapsed.minusNanos(isPeerSlow ? 0 : excusedNanos).compareTo(allowed.get()) >= 0) {
            String message = obstacle + " (gave up after " + elapsed.toSeconds() + " s; the option "
                    + wording.option("wait") + " sets the limit)";
            throw isRefused ? new JoinRefusedException(message) : new IOException(message);
        }
        if (obstacle.equals(reported)) {
            return Optional.empty();
        }
        reported = obstacle;
        String prefix = allowed.map(time -> "waiting up to " + time.toSeconds() + " s: ")
                .orElse("");
        return Optional.of(new Line(prefix + obstacle, isRefused));
    }
}
