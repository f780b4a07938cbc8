package io.dunlin.cli.service;

import io.dunlin.daemon.api.reply.ServiceTasks;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.reply.TasksReply.Task;
import io.dunlin.swarm.SwarmTask.State;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.UpdateStatus;
import io.dunlin.swarm.spec.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides from successive snapshots of a service whether a command has succeeded. Time is an argument. Not thread-safe.
 *
 * <p>The first of these rules that applies gives the verdict:
 * <ol>
 *   <li>The command has failed if its update is paused or has been rolled back.
 *   <li>It has failed if a task has failed for good or keeps failing. During an update this rule does not apply,
 *       because the service's failure action decides.
 *   <li>A job has succeeded once enough tasks have completed.
 *   <li>Any other service has converged once the desired tasks are up to date and running, and have stayed so for the
 *       monitor period. A rolling update has already monitored its tasks.
 *   <li>The command has failed if tasks cannot be placed, and nothing has changed for {@link #PLACEMENT_TIMEOUT}.
 * </ol>
 */
public final class Convergence {
    static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(15);

    /** The number of failures in one slot at which its task is considered to keep failing. */
    private static final int MAX_FAILURES = 3;

    /** The command whose outcome is awaited. */
    public enum Goal {
        CREATE,
        UPDATE,
        ROLLBACK
    }

    /** The state of a command after one snapshot. */
    sealed interface Verdict {}

    /** The service has not converged yet. The status is a phrase such as {@code 2 of 3 tasks running}. */
    record Waiting(String status) implements Verdict {}

    record Converged(String status) implements Verdict {}

    record Failed(String reason) implements Verdict {}

    private final ServiceTasks.@Nullable Update initial;
    private final boolean expectsRollback;
    private final TaskFailures failures;
    private List<String> lastStates = List.of();
    private long changedMillis;
    private boolean isFirst = true;
    private boolean needsMonitoring;

    /**
     * Starts following a command.
     *
     * @param reply the service's state in the reply to the command
     */
    Convergence(Goal goal, ServiceTasks reply) {
        initial = reply.update();
        expectsRollback = goal == Goal.ROLLBACK || initial != null && initial.is(UpdateStatus.State.ROLLBACK_STARTED);
        failures = new TaskFailures(goal != Goal.CREATE);
        needsMonitoring = goal == Goal.CREATE;
    }

    Verdict observe(ServiceTasks service, TasksReply tasks, long nowMillis) {
        List<Task> active =
                tasks.tasks().stream().filter(task -> !task.is(State.ENDING)).toList();
        Duration unchanged = unchangedFor(active, nowMillis);
        failures.observe(tasks);
        ServiceTasks.Update update = service.update();
        boolean isUpdating = update != null
                && (update.is(UpdateStatus.State.UPDATING) || update.is(UpdateStatus.State.ROLLBACK_STARTED));
        Optional<String> failure =
                failedUpdate(update).or(() -> isUpdating ? Optional.empty() : failedTask(service, active));
        if (failure.isPresent()) {
            return new Failed(failure.get());
        }
        long done = service.runsToCompletion()
                ? service.completed()
                : active.stream().filter(Convergence::isReady).count();
        String status = status(service, done, isUpdating ? update : null);
        boolean isSettled = !isUpdating
                && (service.runsToCompletion()
                        ? done >= service.desired()
                        : done == service.desired() && done == active.size())
                && (done > 0 || service.waitsFor().isEmpty());
        if (isSettled) {
            return monitor(service, status, unchanged);
        }
        needsMonitoring = !isUpdating;
        boolean isBusy = active.stream()
                .anyMatch(task -> task.is(State.ASSIGNED)
                        || task.is(State.STARTING)
                        || service.runsToCompletion() && task.is(State.RUNNING));
        return !service.waitsFor().isEmpty() && !isBusy && unchanged.compareTo(PLACEMENT_TIMEOUT) >= 0
                ? new Failed(service.waitsFor())
                : new Waiting(status);
    }

    private Duration unchangedFor(List<Task> active, long nowMillis) {
        List<String> states = active.stream()
                .map(task -> task.id() + " " + task.state() + " " + task.health() + " " + task.failures())
                .toList();
        if (isFirst || !states.equals(lastStates)) {
            isFirst = false;
            lastStates = states;
            changedMillis = nowMillis;
        }
        return Duration.ofMillis(nowMillis - changedMillis);
    }

    private Optional<String> failedUpdate(ServiceTasks.@Nullable Update update) {
        if (update == null) {
            return Optional.empty();
        }
        String reason = update.message().isEmpty() ? "" : ": " + update.message();
        if (update.is(UpdateStatus.State.PAUSED)) {
            return Optional.of("the update is paused" + reason);
        }
        if (update.is(UpdateStatus.State.ROLLBACK_PAUSED)) {
            return Optional.of("the rollback is paused" + reason);
        }
        // The status of an earlier rollback remains until the next rolling update.
        boolean isRolledBack = update.is(UpdateStatus.State.ROLLBACK_COMPLETED) && !update.equals(initial);
        return isRolledBack && !expectsRollback ? Optional.of("the update was rolled back" + reason) : Optional.empty();
    }

    private Optional<String> failedTask(ServiceTasks service, List<Task> active) {
        return active.stream()
                .filter(task -> task.upToDate() && task.hasFailedForGood())
                .findFirst()
                .map(task -> "task " + task.name() + " has failed and is not restarted"
                        + (task.why().isEmpty() ? "" : ": " + task.why()))
                .or(() -> failures.reaching(failureLimit(service)));
    }

    /** Returns the number of failures after which waiting ends. A job may use all its restart attempts. */
    private static int failureLimit(ServiceTasks service) {
        if (List.of("none").equals(service.settings().get("restart-condition"))) {
            return 1;
        }
        int attempts = service.settings().getOrDefault(TaskOption.RESTART_MAX_ATTEMPTS.name(), List.of()).stream()
                .mapToInt(TaskOption.RESTART_MAX_ATTEMPTS::parse)
                .sum();
        if (attempts == 0) {
            return MAX_FAILURES;
        }
        return Math.clamp(attempts + 1L, 1, service.runsToCompletion() ? Integer.MAX_VALUE : MAX_FAILURES);
    }

    private Verdict monitor(ServiceTasks service, String status, Duration unchanged) {
        Duration period = Duration.ofMillis(service.updatePolicy().monitorMillis());
        boolean isDone = !needsMonitoring
                || service.runsToCompletion()
                || service.desired() == 0
                || unchanged.compareTo(period) >= 0;
        return isDone
                ? new Converged(status)
                : new Waiting(status + ", verifying for " + Durations.format(period) + " that they are stable");
    }

    private static String status(ServiceTasks service, long done, ServiceTasks.@Nullable Update inProgress) {
        String count = done + " of " + service.desired() + " tasks ";
        if (inProgress != null) {
            return count + (inProgress.is(UpdateStatus.State.UPDATING) ? "updated" : "rolled back");
        }
        return count + (service.runsToCompletion() ? "completed" : "running");
    }

    private static boolean isReady(Task task) {
        boolean isHealthy = task.health().isEmpty() || task.health().equals("healthy");
        return task.upToDate()
                && (task.is(State.RUNNING) && isHealthy || task.is(State.COMPLETE) && !task.hasFailedForGood());
    }
}
