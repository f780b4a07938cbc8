package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.TaskDetails;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.scheduler.Observed;
import io.dunlin.swarm.scheduler.placement.Candidate;
import io.dunlin.swarm.service.DesiredTasks;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * Judges the tasks of one service: whether they can be reached, can stay on their nodes, and work.
 *
 * @param policy the policy that is in force, which is the rollback policy during a rollback
 */
record TaskInspector(Round round, DesiredTasks desired, UpdatePolicy policy) {
    /** The number of recent failures from which a task is in a crash loop. */
    static final int CRASH_LOOP = 3;

    /** The status message of a successful exit on a node that does not report exit codes. */
    private static final String SUCCESS = "exit code 0";

    /** Returns whether a task has the service's current specification. Otherwise it is outdated. */
    boolean isCurrent(TaskEntry task) {
        return task.run().equals(desired.run());
    }

    boolean isRunOnce(TaskEntry task) {
        return round.isRunOnce(task.run());
    }

    /** Returns whether a task has ended for good under its restart policy, successfully or not. */
    static boolean isFinished(TaskEntry task) {
        return task.phase() == TaskPhase.COMPLETE;
    }

    static boolean hasSucceeded(TaskEntry task) {
        return isFinished(task) && task.details().exitCode().orElse(task.text().equals(SUCCESS) ? 0 : 1) == 0;
    }

    String kind(String run) {
        String kind = round.spec(run).kind();
        return kind.isEmpty() ? desired.kind() : kind;
    }

    // ------------------------------------------------------------------ placement

    Optional<Candidate> node(TaskEntry task) {
        return Optional.ofNullable(round.candidates.get(task.node()));
    }

    /**
     * Returns whether a task's node can confirm that it has stopped. The node cannot if it is lost, has lost its
     * container engine, or has let the task's assignment or stop request time out.
     */
    boolean isReachable(TaskEntry task) {
        Candidate node = round.candidates.get(task.node());
        if (node == null || node.isLost()) {
            return false;
        }
        boolean isUnacknowledged =
                task.phase() == TaskPhase.ASSIGNED || !task.isWanted() && task.phase() != TaskPhase.ENDING;
        return !(node.isUnresponsive() && isUnacknowledged)
                && (node.isShutDown() || node.isAwaited() || !node.lacksRunnerFor(kind(task.run())));
    }

    /**
     * Returns whether a task's node is up, but has let its assignment time out. The task has not started, but the
     * node's acknowledgment may be committed before this step's plan. Only the next step can therefore replace it.
     */
    boolean isOverdue(TaskEntry task) {
        return task.phase() == TaskPhase.ASSIGNED
                && node(task)
                        .filter(node -> node.isUnresponsive() && !node.isLost())
                        .isPresent();
    }

    boolean isOnDrainedNode(TaskEntry task) {
        return isReachable(task) && node(task).filter(Candidate::isDrained).isPresent();
    }

    /**
     * Returns whether a task can stay on its node. A lack of capacity evicts no task, and a finished task is never run
     * again elsewhere. New constraints reach an outdated replica together with the new specification. A full disk evicts only
     * the tasks that have yet to start, and can do so elsewhere.
     */
    boolean canStay(TaskEntry task) {
        boolean isConstrained = isCurrent(task) || desired.isGlobal();
        boolean needsRoom = task.phase() != TaskPhase.RUNNING && !desired.isGlobal();
        return isFinished(task)
                || isReachable(task)
                        && node(task)
                                .filter(node -> !needsRoom || !node.cannotStore() || isRunOnce(task))
                                .filter(node -> !node.isDrained() && (!isConstrained || node.meetsConstraints(desired)))
                                .isPresent();
    }

    // ------------------------------------------------------------------ health

    /** Returns whether a task is ready for requests, as far as the managers know. */
    boolean isServing(TaskEntry task) {
        return task.phase() == TaskPhase.RUNNING
                && task.details().health() != TaskDetails.Health.UNHEALTHY
                && isReachable(task)
                && node(task)
                        .filter(node -> !node.isAway() && !node.isShutDown())
                        .isPresent();
    }

    /** Returns whether a task is serving, and has been for the monitor period. */
    boolean isSteady(TaskEntry task) {
        return isServing(task) && round.hasElapsed(round.observed(task).inPhase(), policy.monitor());
    }

    /** Returns whether a task has ever run for the given period without a failure, or has exited successfully. */
    boolean hasPassed(TaskEntry task, Duration period) {
        Observed.Task seen = round.observed(task);
        return hasSucceeded(task)
                || seen.longestRun().compareTo(period) >= 0
                || isServing(task) && round.hasElapsed(seen.inPhase(), period);
    }

    /** Returns how long an update watches a new task. A failure during the update delay counts as well, as in Docker. */
    Duration watchPeriod() {
        return policy.monitor().compareTo(policy.delay()) > 0 ? policy.monitor() : policy.delay();
    }

    /** Returns whether a task has exited, become unhealthy or failed to get ready before the end of its watch period. */
    boolean hasFailed(TaskEntry task) {
        return (round.observed(task).hasFailed() || isFinished(task)) && !hasPassed(task, watchPeriod());
    }

    /** Returns whether a task is still within its watch period. */
    boolean isOnTrial(TaskEntry task) {
        return isReachable(task) && !hasPassed(task, watchPeriod()) && !hasFailed(task);
    }

    boolean isCrashLooping(TaskEntry task) {
        return round.observed(task).failures() >= CRASH_LOOP && !isSteady(task);
    }

    /** Orders tasks by how much a slot would lose with them, starting with the most valuable. */
    Comparator<TaskEntry> byValue() {
        return Comparator.comparing((TaskEntry task) -> !isSteady(task))
                .thenComparing(task -> !isServing(task))
                .thenComparing(task -> !task.isRunning())
                .thenComparing(task -> task.phase() == TaskPhase.ASSIGNED)
                .thenComparingLong(TaskEntry::sinceMillis)
                .thenComparing(TaskEntry::id);
    }
}
