package io.dunlin.swarm.tasks.supervisor;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Wakeup;
import io.dunlin.cluster.state.TaskDetails.Health;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.lb.Readiness;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.readiness.ServicePorts;
import io.dunlin.swarm.readiness.TaskHealth;
import io.dunlin.swarm.tasks.AgentEnvironment;
import io.dunlin.swarm.tasks.TaskAttachments;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows a single execution of a task, from start to exit:
 * <ol>
 *   <li>Register the task as a backend in each of its networks. It is listed in DNS, but receives no traffic.
 *   <li>Once it listens on one of its service's ports and passes its health checks, give it traffic and report it as
 *       running.
 *   <li>Keep following its ports, its health and its networks, until it exits, is unhealthy, or is asked to stop.
 *   <li>If it was asked to stop, drain it: stop sending it new connections, and wait for the open ones to close. The
 *       wait is short if no other task can serve in the meantime.
 * </ol>
 *
 * <p>Confined to the supervisor's thread.
 */
final class TaskRun {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration SLOW_POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration STEADY_POLL_INTERVAL = Duration.ofSeconds(2);

    /** If a task takes longer than this to start, its status message reports what it is waiting for. */
    private static final Duration SLOW_START = Duration.ofSeconds(5);

    /**
     * The startup timeout, to which the time that the health checks need is added. A task that is not ready by then is
     * reported as failed, although it may still become ready later.
     */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /** The longest wait for a task that need not listen on its ports. */
    private static final Duration PORT_GRACE = Duration.ofSeconds(30);

    /** The time allowed for a change of a backend's state to propagate to all nodes. */
    private static final Duration PROPAGATION_DELAY = Duration.ofSeconds(1);

    /**
     * How long a busy task must have had no connections before it is stopped. A connection that a node has sent to the
     * task may not be visible yet: a lost SYN is retransmitted after a second, and the routing mesh takes as long to
     * fall back from a client's address to its own.
     */
    private static final Duration QUIET_PERIOD = Duration.ofMillis(1500);

    /**
     * The longest wait for the connections of a task whose clients have nowhere else to go. One idle pooled connection
     * would otherwise cause an outage of the whole grace period. Docker waits as long for every task.
     */
    private static final Duration LAST_TASK_DRAIN = Duration.ofSeconds(2);

    /** The maximum drain timeout that a network accepts. */
    private static final Duration MAX_DRAIN = Duration.ofHours(24);

    private static final String AWAITING_HEALTH = "waiting for the health check to pass";

    private final Context context;
    private final RunningTask task;
    private final CompletableFuture<Integer> ended;
    private final boolean isAdopted;
    private final String restarts;
    private final long startedAt;
    private boolean hasAttached;
    private boolean hasListened;
    private boolean hasServed;

    /**
     * What all runs of a task share.
     *
     * @param ports supplies the service's current ports
     * @param wakeup is woken when the ports change or the task is asked to stop
     */
    record Context(
            TaskSpec spec,
            Supplier<ServicePorts> ports,
            BooleanSupplier isStopRequested,
            TaskAttachments attachments,
            TaskStatus status,
            Wakeup wakeup,
            AgentEnvironment environment) {
        Host host() {
            return environment.host();
        }
    }

    /**
     * Prepares to follow a task that has just been started or adopted.
     *
     * @param restarts a status message that describes earlier failures, or an empty string
     */
    TaskRun(Context context, RunningTask task, boolean isAdopted, String restarts) {
        this.context = context;
        this.task = task;
        this.ended = task.ended();
        this.isAdopted = isAdopted;
        this.restarts = restarts;
        this.startedAt = context.host().nanoClock().getAsLong();
    }

    /** Blocks until the task has exited, or receives no more traffic and must be stopped. */
    RunResult watch() throws InterruptedException {
        Wakeup wakeup = context.wakeup();
        var _ = ended.whenComplete((_, _) -> wakeup.wake());
        updateLocation(); // The task may have exited already.
        try (var health = new TaskHealth(context.spec(), task, isAdopted, context.host(), wakeup::wake)) {

            task.containerId().ifPresent(container -> context.status().setChecks(container, health));
            while (!ended.isDone() && !context.isStopRequested().getAsBoolean()) {
                wakeup.requireOpen();
                TaskHealth.Verdict verdict = health.verdict();
                if (verdict.isFatal()) {
                    return withdrawUnhealthy(verdict);
                }
                wakeup.sleep(update(health));
            }
        }
        if (!ended.isDone()) {
            drain();
        }
        if (!ended.isDone()) {
            return new RunResult.Stopped();
        }
        context.attachments().drain(PROPAGATION_DELAY); // Its last responses may still be in flight.
        context.status().setHealth(Health.NONE);
        return ended.handle((code, error) -> error == null
                        ? (RunResult) new RunResult.Exited(code)
                        : new RunResult.Failed("cannot monitor the task: " + error))
                .join();
    }

    /** Updates the task's backends and status once, and returns the time until the next update. */
    private Duration update(TaskHealth health) {
        ServicePorts ports = context.ports().get();
        ServicePorts.Scan scan = ports.scan(task);
        if (ended.isDone()) {
            return POLL_INTERVAL; // The ports are closed because the task has exited.
        }
        hasListened |= scan.isListening();
        Optional<String> unattached = hasAttached ? Optional.empty() : register(Readiness.STARTING);
        hasAttached = unattached.isEmpty();
        updateLocation();
        if (hasAttached && (hasListened || isStartPeriodOver())) {
            health.setPortCheck(ports.check(), hasServed, context.attachments()::probe);
        }
        TaskHealth.Verdict verdict = health.verdict();
        context.status().setHealth(verdict.health());
        Optional<String> obstacle = unattached.or(() -> hasServed || !awaitsPorts(ports, scan)
                ? healthObstacle(verdict)
                : Optional.of("waiting for the task to listen on " + scan.describeClosed()));
        if (obstacle.isEmpty()) {
            hasServed = true;
            reportRunning(scan, verdict, register(Readiness.except(scan.closed())));
        } else {
            if (hasAttached) {
                var _ = register(verdict.health() == Health.UNHEALTHY ? Readiness.UNHEALTHY : Readiness.STARTING);
            }
            reportWaiting(obstacle.get(), verdict, health.verdictTime());
        }
        boolean isSettled = hasAttached && scan.isListening() && scan.closed().isEmpty();
        if (isSettled || hasRunFor(START_TIMEOUT)) {
            return STEADY_POLL_INTERVAL;
        }
        return hasRunFor(SLOW_START) ? SLOW_POLL_INTERVAL : POLL_INTERVAL;
    }

    private void updateLocation() {
        context.status()
                .setLocation(
                        task.containerId().orElse(""), context.attachments().addresses());
    }

    private Optional<String> register(Readiness readiness) {
        // A runner may attach a new task asynchronously, so a missing endpoint is not replaced at first.
        return context.attachments().register(task, readiness, hasAttached || hasRunFor(SLOW_START));
    }

    /**
     * Returns whether the task must listen before it counts as running. With {@link TaskOption#NO_PORT_WAIT}, it is
     * given some time only if other tasks serve its ports. It then probably will too, and an update should not stop
     * those tasks until it does.
     */
    private boolean awaitsPorts(ServicePorts ports, ServicePorts.Scan scan) {
        if (scan.isListening()) {
            return false;
        }
        boolean isRequired =
                !context.spec().isSet(TaskOption.NO_PORT_WAIT) || ports.check().isPresent();
        return isRequired
                || !isAdopted && !hasRunFor(PORT_GRACE) && context.attachments().isServedByOthers(scan.closed());
    }

    private boolean isStartPeriodOver() {
        return context.spec()
                .get(TaskOption.HEALTH_START_PERIOD)
                .filter(period -> period.isPositive() && hasRunFor(period))
                .isPresent();
    }

    private static Optional<String> healthObstacle(TaskHealth.Verdict verdict) {
        String output = verdict.output().isEmpty() ? "" : ": " + verdict.output();
        return switch (verdict.health()) {
            case NONE, HEALTHY -> Optional.empty();
            case STARTING -> Optional.of(AWAITING_HEALTH + output);
            case UNHEALTHY -> Optional.of("unhealthy" + output);
        };
    }

    private void reportRunning(ServicePorts.Scan scan, TaskHealth.Verdict verdict, Optional<String> networkProblem) {
        String closed = scan.closed().isEmpty() ? "" : "not listening on " + scan.describeClosed();
        context.status()
                .report(
                        TaskPhase.RUNNING,
                        withRestarts(closed, verdict.isUnknown() ? verdict.output() : "", networkProblem.orElse("")));
    }

    private String withRestarts(String... parts) {
        return Stream.concat(Stream.of(restarts), Stream.of(parts))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /** Reports a slow start. An adopted task is not reported at first, so that it stays in its earlier phase. */
    private void reportWaiting(String obstacle, TaskHealth.Verdict verdict, Duration verdictTime) {
        if (hasServed || hasRunFor(START_TIMEOUT.plus(verdictTime))) {
            context.status().report(TaskPhase.FAILED, obstacle);
        } else if (hasRunFor(SLOW_START)) {
            // A probe's output may differ each time, and every report is a Raft log entry. Show it only on failure.
            boolean hidesOutput = obstacle.startsWith(AWAITING_HEALTH) && !verdict.isUnknown();
            context.status().report(TaskPhase.STARTING, withRestarts(hidesOutput ? AWAITING_HEALTH : obstacle));
        } else if (!isAdopted) {
            context.status().report(TaskPhase.STARTING, restarts); // This publishes the container and its addresses.
        }
    }

    private boolean hasRunFor(Duration time) {
        return Duration.ofNanos(context.host().nanoClock().getAsLong() - startedAt)
                        .compareTo(time)
                > 0;
    }

    private RunResult withdrawUnhealthy(TaskHealth.Verdict verdict) {
        String reason = healthObstacle(verdict).orElseThrow();
        context.attachments().withdraw();
        context.status().setHealth(Health.UNHEALTHY);
        context.status().report(TaskPhase.FAILED, reason);
        return new RunResult.Failed(reason);
    }

    /**
     * Drains the task. First waits until all nodes have stopped sending it new connections, and then until its open
     * connections have closed or the wait would prolong an outage.
     */
    private void drain() throws InterruptedException {
        Duration grace = context.spec().stopGrace();
        if (grace.isZero() || !hasServed) {
            return;
        }
        Host host = context.host();
        // Connections survive the second grace period too, in which the signaled task finishes its requests.
        context.attachments()
                .drain(Collections.min(List.of(grace.multipliedBy(2).plus(PROPAGATION_DELAY), MAX_DRAIN)));
        long now = host.nanoClock().getAsLong();
        long end = now + grace.toNanos();
        long quietAt = now + PROPAGATION_DELAY.toNanos();
        long substituteDueAt = now + LAST_TASK_DRAIN.toNanos();
        while (now - end < 0 && !ended.isDone()) {
            if (now - substituteDueAt >= 0) {
                if (!context.attachments().hasSubstitute(context.ports().get().isHostOnly())) {
                    return;
                }
                substituteDueAt = now + SLOW_POLL_INTERVAL.toNanos();
            }
            if (!task.isIdle()) {
                quietAt = now + QUIET_PERIOD.toNanos();
            } else if (now - quietAt >= 0) {
                return;
            }
            host.pause().sleep(POLL_INTERVAL);
            now = host.nanoClock().getAsLong();
        }
    }
}
