package io.dunlin.gossip;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.internal.Clock;
import java.util.function.BooleanSupplier;

/**
 * A {@link Clock} wrapper that catches exceptions from scheduled tasks, so that they cannot terminate the protocol
 * thread. The exceptions are counted and reported to the observer. No task runs after the protocol has stopped.
 */
final class GuardedClock implements Clock {
    private final Clock clock;
    private final DropCounters drops;
    private final BooleanSupplier stopped;

    /**
     * Wraps {@code clock}.
     *
     * @param stopped returns true once the protocol has stopped, after which tasks are skipped
     */
    GuardedClock(Clock clock, DropCounters drops, BooleanSupplier stopped) {
        this.clock = clock;
        this.drops = drops;
        this.stopped = stopped;
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return clock.currentTimeMillis();
    }

    @Override
    public void execute(Runnable task) {
        clock.execute(() -> run(task));
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        return clock.schedule(delayNanos, () -> runGuarded(task, true));
    }

    /** Runs {@code task} immediately, on the calling thread. */
    void run(Runnable task) {
        runGuarded(task, false);
    }

    private void runGuarded(Runnable task, boolean isTimer) {
        try {
            if (!stopped.getAsBoolean()) {
                task.run();
            }
        } catch (RuntimeException | VirtualMachineError e) {
            if (isTimer && Supervisor.isOutOfMemory(e)) {
                throw e; // The event loop must see this error to repeat the timer, and a report could replace it.
            }
            drops.countFailure(e); // The counter limits the log, which a peer that triggers a bug could flood.
        }
    }
}
