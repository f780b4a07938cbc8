package io.dunlin.swarm.tasks.supervisor;

import io.dunlin.common.pacing.Backoff;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.tasks.Assignment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Decides whether and when a task is restarted on its node. Not thread-safe. */
final class RestartPolicy {
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(500);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

    /** The task uptime after which the backoff is reset. */
    private static final Duration BACKOFF_RESET = Duration.ofSeconds(10);

    /** The shortest restart delay, which keeps a task that cannot start from flooding the Raft log with reports. */
    private static final Duration MIN_DELAY = Duration.ofMillis(100);

    /** The maximum number of restart times that are remembered. A limit above this is never reached in a window. */
    private static final int MAX_REMEMBERED = 10_000;

    private final TaskSpec.Restart condition;
    private final Optional<Duration> delay;
    private final int maxAttempts;
    private final Duration window;

    /** The times of the restarts within the window, oldest first, in nanoseconds. Empty if there is no window. */
    private final Deque<Long> recent = new ArrayDeque<>();

    private long restarts;
    private final Backoff backoff = new Backoff(INITIAL_BACKOFF, MAX_BACKOFF);

    /** @param now the current time on the monotonic clock, in nanoseconds */
    RestartPolicy(Assignment task, long now) {
        TaskSpec spec = task.spec();
        this.condition =
                task.isJob() && spec.restart() == TaskSpec.Restart.ANY ? TaskSpec.Restart.ON_FAILURE : spec.restart();
        this.delay = spec.get(TaskOption.RESTART_DELAY);
        this.maxAttempts = spec.get(TaskOption.RESTART_MAX_ATTEMPTS).orElse(0);
        this.window = spec.get(TaskOption.RESTART_WINDOW).orElse(Duration.ZERO);
        this.restarts = (long) task.attempts() + task.failures();
        if (window.isPositive() && !task.isInherited()) {
            // The times of restarts before a restart of the node are unknown, so only a new task's attempts count.
            recent.addAll(Collections.nCopies(Math.clamp(task.attempts(), 0, MAX_REMEMBERED), now));
        }
    }

    /** Returns whether the task must never start twice. */
    boolean runsOnce() {
        return condition == TaskSpec.Restart.NONE;
    }

    /** Returns whether exit code 0 completes the task. */
    boolean completes() {
        return condition != TaskSpec.Restart.ANY;
    }

    int maxAttempts() {
        return maxAttempts;
    }

    /**
     * Uses up one restart attempt, and returns the delay before it. Returns empty if no attempt is left.
     *
     * @param uptime how long the task ran
     */
    Optional<Duration> nextAttempt(long now, Duration uptime) {
        while (!recent.isEmpty()
                && (recent.size() > MAX_REMEMBERED
                        || Duration.ofNanos(now - recent.getFirst()).compareTo(window) >= 0)) {
            recent.removeFirst();
        }
        if (maxAttempts > 0 && (window.isPositive() ? recent.size() : restarts) >= maxAttempts) {
            return Optional.empty();
        }
        restarts++;
        if (window.isPositive()) {
            recent.addLast(now);
        }
        if (uptime.compareTo(BACKOFF_RESET) > 0) {
            backoff.reset();
        }
        Duration next = backoff.next();
        return Optional.of(Collections.max(List.of(delay.orElse(next), MIN_DELAY)));
    }
}
