package io.dunlin.node.state.addresses;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The time for which a node has been running, and its timers. A pause of the process counts for little more than a tick, so
 * that the node does not take its own silence for that of the others. Not thread-safe.
 */
final class RunningClock {
    private static final long LONGEST_GAP = AddressTimes.TICK + TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoClock;
    private final LongSupplier wallClock;
    private final BiConsumer<Duration, Runnable> timers;
    private Runnable onPause = () -> {};
    private long readAt;
    private long now;

    /** Creates a clock at 0, which must be read at least once in every {@link AddressTimes#TICK}. */
    RunningClock(LongSupplier nanoClock, LongSupplier wallClock, BiConsumer<Duration, Runnable> timers) {
        this.nanoClock = nanoClock;
        this.wallClock = wallClock;
        this.timers = timers;
        this.readAt = nanoClock.getAsLong();
    }

    void onPause(Runnable action) {
        onPause = action;
    }

    long now() {
        long gap = nanoClock.getAsLong() - readAt;
        readAt += gap;
        now += Math.clamp(gap, 0, LONGEST_GAP);
        if (gap > LONGEST_GAP) {
            onPause.run();
        }
        return now;
    }

    long wallMillis() {
        return Math.max(2, wallClock.getAsLong());
    }

    /** Runs an action at the earliest of the times that it has been set for. */
    final class Alarm {
        private final Runnable action;
        private long due = AddressTimes.NEVER;

        Alarm(Runnable action) {
            this.action = action;
        }

        void setFor(long time) {
            if (time < due) {
                timers.accept(Duration.ofNanos(Math.max(0, time - now())), () -> {
                    if (due == time) {
                        due = AddressTimes.NEVER;
                        action.run();
                    }
                });
                due = time;
            }
        }

        void setIn(long delay) {
            setFor(now() + delay);
        }
    }
}
