package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskResult;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.scheduler.plan.TaskCounts;
import io.dunlin.swarm.scheduler.plan.TaskPlanner;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.service.stored.ReplicasCodec;
import io.dunlin.swarm.tasks.supervisor.CrashLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts the tasks of services, and asks the scheduler why some are pending. Clients poll, so the result for all services
 * is kept until the cluster state changes. Thread-safe.
 */
final class TaskSummaries {
    /** How long a result is kept at most. The reason why a task is pending also depends on the time. */
    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    private final Host host;
    private final Supplier<NodeLiveness> liveness;
    private final ParsedServices parsed;
    private volatile @Nullable Cached cached;

    /** A service's task counts, its pending slots, and the reason why they are pending. */
    record Summary(int running, int crashLooping, TaskCounts counts, List<Integer> pendingSlots, String waitsFor) {
        /** The empty summary, used for services without tasks and for all services on a worker. */
        static final Summary NONE = new Summary(0, 0, new TaskCounts(0, 0), List.of(), "");
    }

    private record Inputs(ClusterState state, long changes, NodeLiveness peers) {}

    private record Cached(Inputs inputs, long computedAt, Map<String, Summary> byService) {}

    TaskSummaries(Host host, Supplier<NodeLiveness> liveness, ParsedServices parsed) {
        this.host = host;
        this.liveness = liveness;
        this.parsed = parsed;
    }

    /** Call this before reading the cluster state, because it takes locks. */
    NodeLiveness liveness() {
        return liveness.get();
    }

    /** Returns the summaries of at least those of the given services that have tasks, keyed by service ID. */
    Map<String, Summary> of(ClusterState state, Collection<ServiceEntry> services, NodeLiveness peers) {
        var inputs = new Inputs(state, state.changes(), peers);
        Cached last = cached;
        long now = host.nanoClock().getAsLong();
        if (last != null && last.inputs().equals(inputs) && now - last.computedAt() < MAX_AGE.toNanos()) {
            return last.byService();
        }
        parsed.trim(state.services());
        // Services affect each other's placement only if they compete for resources.
        if (services.size() < state.services().size()
                && services.stream().noneMatch(ReplicasCodec::reservesResources)) {
            return compute(state, services, peers);
        }
        Map<String, Summary> all = compute(state, state.services(), peers);
        cached = new Cached(inputs, now, all);
        return all;
    }

    private Map<String, Summary> compute(ClusterState state, Collection<ServiceEntry> services, NodeLiveness peers) {
        Set<String> down = peers.down(state, host.clock().millis()).stream()
                .map(NodeEntry::id)
                .collect(Collectors.toSet());
        TaskPlanner.Step step = TaskPlanner.preview(
                state,
                services.stream().map(parsed::get).toList(),
                down,
                host.clock().millis());
        Map<String, List<TaskEntry>> byService =
                state.tasks().stream().collect(Collectors.groupingBy(TaskEntry::service));
        Predicate<TaskEntry> isLooping = CrashLoop.looping(state, host.clock().millis());
        var summaries = new HashMap<String, Summary>();
        for (ServiceEntry service : services) {
            if (service.hasTasks()) {
                List<TaskEntry> tasks = byService.getOrDefault(service.id(), List.of());
                long running = tasks.stream()
                        .filter(task -> isRunning(service, task) && !down.contains(task.node()))
                        .count();
                summaries.put(
                        service.id(),
                        new Summary(
                                (int) running,
                                (int) tasks.stream()
                                        .filter(isLooping.and(TaskEntry::isWanted))
                                        .count(),
                                TaskCounts.of(state, parsed.get(service), tasks, down),
                                step.pendingSlots().getOrDefault(service.id(), List.of()),
                                step.waiting().getOrDefault(service.id(), "")));
            }
        }
        return summaries;
    }

    /** Outside a job, a task that has exited with code 0 and is not restarted counts as running. */
    private static boolean isRunning(ServiceEntry service, TaskEntry task) {
        boolean hasSucceeded = task.phase() == TaskPhase.COMPLETE && task.currentResult() == TaskResult.COMPLETE;
        return task.isWanted() && (task.phase() == TaskPhase.RUNNING || hasSucceeded && !service.isJob());
    }
}
