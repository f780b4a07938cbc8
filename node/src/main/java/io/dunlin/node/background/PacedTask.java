package io.dunlin.node.background;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A periodic task whose delay follows the state of its {@link Agent}. Confined to the agent's thread. */
final class PacedTask {
    private final ScheduledExecutorService thread;
    private final Supplier<Duration> delay;
    private final Runnable task;
    private final Consumer<Runnable> runner;
    private @Nullable Future<?> schedule;
    private Duration current = Duration.ZERO;
    private boolean hasJustRun;

    /**
     * Creates the task without scheduling it.
     *
     * @param runner runs a task, and then calls {@link #adjust}
     */
    PacedTask(ScheduledExecutorService thread, Supplier<Duration> delay, Runnable task, Consumer<Runnable> runner) {
        this.thread = thread;
        this.delay = delay;
        this.task = task;
        this.runner = runner;
    }

    void run() {
        hasJustRun = true;
        task.run();
    }

    /**
     * Reschedules the task if its delay has changed. The delay grows only directly after a run, because a state that
     * keeps changing could otherwise postpone the task forever.
     */
    void adjust() {
        boolean mayGrow = hasJustRun;
        hasJustRun = false;
        Duration next = delay.get();
        if (next.equals(current) || next.compareTo(current) > 0 && !mayGrow) {
            return;
        }
        Future<?> previous = schedule;
        try {
            Runnable round = this::run; // Running out of memory outside the runner would cancel the schedule.
            schedule = thread.scheduleWithFixedDelay(
                    () -> runner.accept(round), next.toNanos(), next.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The agent has stopped, so the task is no longer needed.
        }
        // The old schedule ends last, so that it continues if there is no memory for the new one.
        current = next;
        if (previous != null) {
            previous.cancel(false);
        }
    }
}
