package io.dunlin.gossip;

import io.dunlin.gossip.transport.Clock;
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
        return clock.schedule(delayNanos, () -> runTimer(task));
    }

    /** Passes on the errors of a full heap. The event loop logs them, and repeats a timer that has no successor. */
    private void runTimer(Runnable task) {
        try {
            if (!stopped.getAsBoolean()) {
                task.run();
            }
        } catch (OutOfMemoryError | InternalError e) {
            throw e; // Reporting it here would need memory, and could replace it with another error.
        } catch (RuntimeException | VirtualMachineError e) {
            drops.count(DropReason.FAILED, e.toString(), null);
        }
    }

    /** Runs {@code task} immediately, on the calling thread. */
    void run(Runnable task) {
        if (stopped.getAsBoolean()) {
            return;
        }
        try {
            task.run();
            // VirtualMachineError is caught too, because an OutOfMemoryError may be transient and caused by other code
        } catch (RuntimeException | VirtualMachineError e) {
            drops.count(DropReason.FAILED, e.toString(), null);
        }
    }
}
