package io.dunlin.cluster.manager;

import java.io.InterruptedIOException;
import java.time.Duration;

/**
 * Paces a reconciliation loop. A loop with pending work runs at a fixed interval. One that has converged sleeps until
 * an event arrives, but still runs at most once per interval, so that a burst of events is handled in one round.
 * Only the loop's thread may wait; the other methods are thread-safe.
 */
final class RoundTimer {
    /** The longest sleep of a converged loop. It bounds the delay for changes that raise no event. */
    static final Duration RESYNC_INTERVAL = Duration.ofSeconds(10);

    private final Host host;
    private final Wakeup wakeup;

    RoundTimer(Host host) {
        this.host = host;
        this.wakeup = new Wakeup(host);
    }

    /** Reports an event. An event that arrives during a round causes another round. */
    void wake() {
        wakeup.wake();
    }

    /**
     * Waits for the next round.
     *
     * @param interval the minimum time to wait
     * @param idleFor how long the loop has nothing to do unless an event arrives; zero if it has pending work
     * @throws InterruptedIOException if the thread is interrupted or the timer is closed
     */
    void await(Duration interval, Duration idleFor) throws InterruptedIOException {
        awaitEvent(interval, idleFor.compareTo(RESYNC_INTERVAL) < 0 ? idleFor : RESYNC_INTERVAL);
    }

    /** Waits for the interval, and then for an event. The timeout covers both. */
    void awaitEvent(Duration interval, Duration timeout) throws InterruptedIOException {
        host.pause(interval);
        Duration rest = timeout.minus(interval);
        try {
            wakeup.requireOpen();
            if (rest.isPositive()) {
                wakeup.sleep(rest);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Waits for the next round of a loop that has no deadlines of its own. */
    void await(Duration interval, boolean hasConverged) throws InterruptedIOException {
        await(interval, hasConverged ? RESYNC_INTERVAL : Duration.ZERO);
    }

    /** Ends the wait of a loop that has been stopped, because an event can mask its interrupt. */
    void close() {
        wakeup.close();
    }
}
