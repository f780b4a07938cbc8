package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceSize;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.Views;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.scheduler.Observed;
import io.dunlin.swarm.scheduler.placement.Candidate;
import io.dunlin.swarm.service.DesiredTasks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** What the plans of all services share during one scheduling step: the inputs, the nodes and the size of the plan. */
final class Round {
    /**
     * The maximum number of tasks started in one step. Each task carries its specification, and the size of a Raft log
     * entry is limited.
     */
    private static final int MAX_TASKS = 500;

    /** The maximum total length of the specifications and settings in one step, in characters. One service may exceed it. */
    private static final int MAX_LENGTH = 1 << 20;

    /** How long after a node's shutdown that of another node is taken for part of the same event. */
    private static final Duration RECENT_SHUTDOWN = Duration.ofMinutes(5);

    /** Stands for an unreadable specification, whose node reports that as the task's failure. It has only defaults. */
    private static final TaskSpec UNKNOWN = TaskSpec.of(Map.of());

    final ClusterState state;
    final Map<String, Candidate> candidates;
    final Supplier<String> ids;
    final long nowMillis;

    private final Observed observed;
    private final Function<String, Optional<TaskSpec>> parser;
    private final Map<String, TaskSpec> specs = new HashMap<>();
    private final Map<String, Boolean> runOnce = new HashMap<>();
    private final Map<String, List<NetworkEntry>> retiredByNode = new HashMap<>();
    private final Map<String, Boolean> hadTasksRecently = new HashMap<>();
    private Duration nextStepIn = TaskPlanner.Step.NEVER;
    private int tasks;
    private long length;

    Round(
            ClusterState state,
            Observed observed,
            Function<String, Optional<TaskSpec>> parser,
            Supplier<String> ids,
            long nowMillis) {
        this.state = state;
        this.observed = observed;
        this.parser = parser;
        this.ids = ids;
        this.nowMillis = nowMillis;
        this.candidates = Candidate.all(state, observed);
    }

    /**
     * Returns whether a node other than the given one has just shut down, as nodes do one after another before the
     * whole cluster restarts.
     */
    boolean isAnotherShuttingDown(String node) {
        return candidates.values().stream()
                .filter(other -> other.mayReturn() && !other.id().equals(node))
                .anyMatch(other -> hadTasksRecently.computeIfAbsent(other.id(), _ -> hadTasksRecently(other)));
    }

    /** The state has no time of a shutdown, and the leader may be new, so the end of the node's tasks dates it. */
    private boolean hadTasksRecently(Candidate node) {
        boolean isStopping = !node.isLost()
                && state.tasks().stream()
                        .anyMatch(task -> task.node().equals(node.id()) && task.phase() != TaskPhase.COMPLETE);
        return isStopping
                || state.history().stream()
                        .filter(task -> task.node().equals(node.id()))
                        .anyMatch(task -> Math.abs(nowMillis - task.sinceMillis()) < RECENT_SHUTDOWN.toMillis());
    }

    TaskSpec spec(String run) {
        return specs.computeIfAbsent(run, _ -> parser.apply(run).orElse(UNKNOWN));
    }

    /** Returns whether a slot runs a specification at most once. */
    boolean isRunOnce(String run) {
        return runOnce.computeIfAbsent(run, _ -> spec(run).restart() == TaskSpec.Restart.NONE);
    }

    Observed.Task observed(TaskEntry task) {
        Observed.Task seen = observed.tasks().get(task.id());
        return seen != null ? seen : Observed.Task.estimate(task, nowMillis);
    }

    /**
     * Returns the name of a network of the service, if a node still has tasks in a removed network of that name. The node
     * can join the new network only after it has left the old one.
     */
    Optional<String> replacedNetwork(ServiceEntry service, String node) {
        return retiredByNode.computeIfAbsent(node, _ -> Views.retiredOn(state, node)).stream()
                .map(NetworkEntry::name)
                .filter(name -> state.network(name)
                        .filter(network -> service.isIn(network.id()))
                        .isPresent())
                .findFirst();
    }

    /** Returns whether a running timer has reached a period. If it has not, the next step is due when it will. */
    boolean hasElapsed(Duration elapsed, Duration period) {
        Duration left = period.minus(elapsed);
        if (left.isPositive()) {
            repeatIn(left);
        }
        return !left.isPositive();
    }

    /** Requests another step after the given time at the latest. */
    void repeatIn(Duration time) {
        Duration wait = time.compareTo(DesiredTasks.MAX_UPDATE_DELAY) < 0 ? time : DesiredTasks.MAX_UPDATE_DELAY;
        nextStepIn = wait.compareTo(nextStepIn) < 0 ? wait : nextStepIn;
    }

    Duration nextStepIn() {
        return nextStepIn;
    }

    /** Returns whether the plan fills a Raft log entry. Further tasks and settings are left to the next step. */
    boolean isFull() {
        return tasks >= MAX_TASKS || length >= MAX_LENGTH;
    }

    /** Adds a new task to the size of the plan. Returns false if it does not fit; the first task always does. */
    boolean admit(String run) {
        if (isFull() || length > 0 && length + run.length() > MAX_LENGTH) {
            return false;
        }
        tasks++;
        length += run.length();
        return true;
    }

    /** Adds a service's changed settings to the size of the plan. */
    void add(ServiceEntry service) {
        length += ServiceSize.characters(service);
    }
}
