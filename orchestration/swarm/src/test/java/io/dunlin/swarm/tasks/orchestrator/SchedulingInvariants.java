package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.scheduler.plan.TaskCounts;
import io.dunlin.swarm.service.DesiredTasks;
import io.dunlin.swarm.service.UpdateProgress;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.orchestrator.SimulatedProcess.Behavior;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a {@link SchedulingHistory} against the simulated processes, not against what the managers believe. The managers
 * cannot know what happens on a host with a fault, so each check states for how long a fault excuses them.
 */
final class SchedulingInvariants {
    static final String WEB = "web";
    static final String BATCH = "batch";

    static final String LAST_HEALTHY = "a bad update removed the last healthy task";
    static final String RUNS_TWICE = "a stop-first slot runs twice on reachable nodes";
    static final String STARTED_TWICE = "a run-once task was started twice";
    static final String NOT_CONVERGED = "the swarm did not converge";
    static final String LEAKED = "a host holds resources of tasks that it does not have";

    /** How long after a fault the managers may still act on outdated knowledge: a node polls its engine every 5 s. */
    private static final long LAG_MILLIS = 8000;

    /** How long a returning node may take to stop a task that has been replaced. */
    private static final long CLEANUP_MILLIS = 15_000;

    /** The first violation, or an empty string. */
    String violation = "";

    /** How often each situation has occurred, so that a test can tell that the histories exercise the checks. */
    final Map<String, Integer> coverage = new HashMap<>();

    private final SimulatedSwarm swarm;
    private final boolean isStopFirst;
    private final boolean isRunOnce;
    private final Map<String, Long> assignedAt = new HashMap<>();
    private final Set<String> startedOnce = new HashSet<>();
    private final Set<String> statuses = new HashSet<>();
    private long changes;

    /** Whether the web service has had a good task that no exemption has allowed the scheduler to remove. */
    private boolean mustRecover;

    /**
     * Begins to watch a swarm.
     *
     * @param isStopFirst whether the web service's order is stop-first
     * @param isRunOnce whether the batch service's restart condition is none
     */
    SchedulingInvariants(SimulatedSwarm swarm, boolean isStopFirst, boolean isRunOnce) {
        this.swarm = swarm;
        this.isStopFirst = isStopFirst;
        this.isRunOnce = isRunOnce;
        swarm.onStart = this::checkStart;
        swarm.aroundRound = this::checkRound;
    }

    void require(boolean holds, String what, Object detail) {
        if (!holds && violation.isEmpty()) {
            violation = what + ": " + detail;
            swarm.log("VIOLATION: " + violation);
        }
    }

    private void count(String situation) {
        coverage.merge(situation, 1, Integer::sum);
    }

    private long now() {
        return swarm.time.now();
    }

    // ------------------------------------------------------------------ never twice

    private void checkStart(SimulatedProcess process) {
        count("processes");
        if (process.service.equals(BATCH) && isRunOnce) {
            count("run-once starts");
            require(startedOnce.add(process.slot + " " + process.version), STARTED_TWICE, process);
        }
        for (SimulatedProcess other : swarm.processes(process.service)) {
            require(!other.task.equals(process.task), RUNS_TWICE, process);
            if (other.slot.equals(process.slot) && (isStopFirst || process.service.equals(BATCH))) {
                // A task is replaced without its node's confirmation only if that node had a fault at the time.
                long since = Math.max(
                                assignedAt.getOrDefault(process.task, now()),
                                assignedAt.getOrDefault(other.task, now()))
                        - LAG_MILLIS;
                count("overlaps with an unreachable node");
                require(
                        !other.host.isUndisturbedSince(since) || !process.host.isUndisturbedSince(since),
                        RUNS_TWICE,
                        List.of(other, process));
            }
        }
    }

    private void checkOverlapsEnd(String service) {
        var slots = new HashSet<String>();
        for (SimulatedProcess process : swarm.processes(service)) {
            if (process.host.isUndisturbedSince(now() - CLEANUP_MILLIS)) {
                require(slots.add(process.slot), RUNS_TWICE, process);
            }
        }
    }

    // ------------------------------------------------------------------ the last healthy task

    private void checkRound(Runnable round) {
        List<TaskEntry> before = swarm.tasks(WEB);
        round.run();
        require(swarm.errors().isEmpty(), "the scheduler has failed", swarm.errors());
        if (now() % 1000 == 0) {
            checkOverlapsEnd(BATCH);
            if (isStopFirst) {
                checkOverlapsEnd(WEB);
            }
        }
        long latest = swarm.read(ClusterState::changes);
        if (latest == changes
                || before.isEmpty() && swarm.read(ClusterState::tasks).isEmpty()) {
            return;
        }
        changes = latest;
        swarm.read(ClusterState::tasks).forEach(task -> assignedAt.putIfAbsent(task.id(), now()));
        ProgressCodec.update(swarm.service(WEB))
                .filter(update -> statuses.add(update.state() + " " + update.startedMillis()))
                .ifPresent(update -> count(update.state().name()));
        List<TaskEntry> wanted =
                swarm.tasks(WEB).stream().filter(TaskEntry::isWanted).toList();
        for (TaskEntry task : before) {
            if (task.isWanted() && wanted.stream().noneMatch(each -> each.id().equals(task.id()))) {
                checkStop(task, wanted);
            }
        }
    }

    private void checkStop(TaskEntry task, List<TaskEntry> wanted) {
        DesiredTasks desired = new ParsedService(swarm.service(WEB)).desired();
        if (isBad(task.run()) || !isBad(desired.run())) {
            return;
        }
        count("good tasks stopped during a bad update");
        int parallelism = desired.replicas().update().parallelism();
        long slots = desired.isGlobal()
                ? swarm.hosts.stream().filter(this::isEligible).count()
                : desired.replicas().count();
        boolean isAllAtOnce = isStopFirst && (parallelism == 0 || parallelism >= slots);
        mustRecover &= !isAllAtOnce || isDrained(task);
        if (wanted.stream().anyMatch(this::isHealthy)) {
            return;
        }
        if (isDrained(task) || !isKnown(task) || !isHealthy(task)) {
            return; // It was evicted rather than updated, and checkRecovery expects it back.
        }
        boolean isMisled = wanted.stream().anyMatch(each -> each.phase() == TaskPhase.RUNNING && !isKnown(each));
        require(isAllAtOnce || isMisled, LAST_HEALTHY, task.shortId());
        count(isAllAtOnce ? "last tasks stopped all at once" : "last tasks stopped before a fault was detected");
        mustRecover = false;
    }

    private static boolean isBad(String run) {
        return Behavior.of(TaskCodec.read(run)).isBad();
    }

    private boolean isDrained(TaskEntry task) {
        return swarm.read(state -> state.node(task.node()).orElseThrow().availability()) == Availability.DRAIN;
    }

    private boolean isEligible(SimulatedHost host) {
        return host.isUndisturbedSince(now() - LAG_MILLIS)
                && swarm.read(state ->
                                state.node(host.member.node()).orElseThrow().availability())
                        == Availability.ACTIVE;
    }

    private boolean isKnown(TaskEntry task) {
        return swarm.host(task).isUndisturbedSince(now() - LAG_MILLIS);
    }

    private boolean isHealthy(TaskEntry task) {
        return swarm.host(task).processes.stream().anyMatch(each -> each.task.equals(task.id()) && each.isHealthy());
    }

    /** Called before the operator changes the web service. It must recover from the change only if it works now. */
    void beforeChange() {
        mustRecover = swarm.tasks(WEB).stream()
                .anyMatch(task -> task.isWanted() && task.isRunning() && isKnown(task) && isHealthy(task));
    }

    /** Returns whether the web service works again once all faults are repaired, even though its update is still bad. */
    boolean hasRecovered() {
        return !mustRecover || swarm.processes(WEB).stream().anyMatch(SimulatedProcess::isHealthy);
    }

    void checkRecovery() {
        if (mustRecover && isBad(swarm.service(WEB).run())) {
            count("recoveries during a bad update");
            require(hasRecovered(), LAST_HEALTHY, "none is left after all faults were repaired");
        }
    }

    // ------------------------------------------------------------------ convergence

    /** Checks in a converged swarm that whatever a host holds belongs to one of its tasks. */
    void checkOwners() {
        for (SimulatedHost host : swarm.hosts) {
            Set<String> holders = host.holders();
            swarm.read(ClusterState::tasks).stream()
                    .filter(task -> task.node().equals(host.member.node()))
                    .forEach(task -> holders.remove(task.id()));
            require(holders.isEmpty(), LEAKED, host.name + " " + holders);
        }
    }

    /** Returns what is still missing from the desired state; empty if nothing is. */
    String divergence() {
        DesiredTasks web = new ParsedService(swarm.service(WEB)).desired();
        String version = String.join(" ", TaskCodec.read(web.run()).command());
        int replicas = web.isGlobal() ? swarm.hosts.size() : web.replicas().count();
        List<SimulatedProcess> processes = swarm.processes(WEB);
        if (processes.size() != replicas
                || processes.stream().map(process -> process.slot).distinct().count() != replicas
                || !processes.stream().allMatch(process -> process.isHealthy() && process.version.equals(version))) {
            return replicas + " replicas of " + version + " are desired, but these run: " + processes;
        }
        if (swarm.tasks(WEB).size() != replicas || !swarm.tasks(WEB).stream().allMatch(TaskEntry::isRunning)) {
            return "the managers list " + swarm.tasks(WEB);
        }
        if (ProgressCodec.update(swarm.service(WEB))
                .filter(UpdateProgress::isCompleted)
                .isEmpty()) {
            return "the update is " + ProgressCodec.update(swarm.service(WEB));
        }
        var job = new ParsedService(swarm.service(BATCH));
        DesiredTasks batch = job.desired();
        TaskCounts counts = swarm.read(state -> TaskCounts.of(state, job, swarm.tasks(BATCH), Set.of()));
        int completions =
                batch.isGlobal() ? swarm.hosts.size() : batch.replicas().count();
        if (!isRunOnce && counts.completed() != completions) {
            return "the job has " + counts;
        }
        return swarm.processes(BATCH).isEmpty() ? "" : "these still run: " + swarm.processes(BATCH);
    }
}
