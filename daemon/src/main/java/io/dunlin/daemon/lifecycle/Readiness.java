package io.dunlin.daemon.lifecycle;

import io.dunlin.common.log.PrintableLog;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Waits until a node has discovered its peers and established encryption keys with them. This ensures that the node can
 * forward traffic by the time it logs "is ready". A long wait is logged.
 *
 * @param pending returns the conditions that the node is still waiting for
 * @param nanoClock a monotonic clock in nanoseconds
 */
public record Readiness(Supplier<List<String>> pending, LongSupplier nanoClock, Sleeper sleeper) {
    private static final PrintableLog LOG = PrintableLog.of(Readiness.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** The delay before the pending conditions are logged. Most nodes become ready sooner. */
    private static final Duration LOG_DELAY = Duration.ofMillis(1500);

    /**
     * The readiness timeout, which keeps one unresponsive peer from blocking startup. Gossip detects a dead peer before
     * this timeout expires.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Sleeps for a given time. Tests replace it with virtual time. */
    public interface Sleeper {
        void sleep(Duration time) throws InterruptedException;
    }

    public void await(String node, Consumer<String> log) throws InterruptedException {
        long begin = nanoClock.getAsLong();
        List<String> logged = List.of();
        List<String> awaited = pending.get();
        while (!awaited.isEmpty()) {
            long waited = nanoClock.getAsLong() - begin;
            if (waited >= TIMEOUT.toNanos()) {
                LOG.warn(log, node + " continues without " + String.join(" and ", awaited));
                return;
            }
            if (waited >= LOG_DELAY.toNanos() && !awaited.equals(logged)) {
                LOG.info(log, node + " is waiting for " + String.join(" and ", awaited));
                logged = awaited;
            }
            sleeper.sleep(POLL_INTERVAL);
            awaited = pending.get();
        }
    }
}
