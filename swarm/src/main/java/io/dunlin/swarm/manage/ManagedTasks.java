package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.scheduler.Observed;
import io.dunlin.cluster.scheduler.ServiceTasks;
import io.dunlin.cluster.scheduler.plan.TaskCounts;
import io.dunlin.cluster.scheduler.plan.TaskPlanner;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists and counts the tasks of a swarm's services. */
record ManagedTasks(ClusterMember member, Host host) {
    /** An immutable snapshot of a task. */
    private record TaskSnapshot(
            String id,
            String name,
            String service,
            String node,
            TaskSpec spec,
            State state,
            Instant since,
            String why,
            int slot,
            Health health,
            int failures,
            OptionalInt exitCode,
            boolean isUpToDate,
            Optional<Result> result)
            implements SwarmTask {}

    /** A service's task counts, and the reason why tasks are pending. */
    record Summary(int running, String waitsFor, TaskCounts counts) {
        /** The empty summary, used for services without tasks and for all services on a worker. */
        static final Summary NONE = new Summary(0, "", new TaskCounts(0, 0));
    }

    /**
     * Returns the task summary for each service, keyed by service ID. The scheduler is run for all services together,
     * because they compete for the same node capacity.
     */
    Map<String, Summary> summaries(OverlayNode node) throws IOException {
        Optional<? extends ClusterStore> manager = member.manager();
        Set<String> failed = node.peers().all().stream()
                .filter(peer -> peer.state() == PeerStatus.State.FAILED)
                .map(PeerStatus::name)
                .collect(Collectors.toSet());
        return manager.isEmpty() ? Map.of() : manager.get().read(state -> summaries(state, failed));
    }

    private Map<String, Summary> summaries(ClusterState state, Set<String> failedPeers) {
        Map<String, String> waiting = TaskPlanner.plan(
                        state, Observed.NOTHING, () -> "", host.clock().millis())
                .waiting();
        Set<String> down = state.nodes().stream()
                .filter(node -> failedPeers.contains(node.name()))
                .map(NodeEntry::id)
                .collect(Collectors.toSet());
        Map<String, List<TaskEntry>> byService =
                state.tasks().stream().collect(Collectors.groupingBy(TaskEntry::service));
        var summaries = new HashMap<String, Summary>();
        for (ServiceEntry service : state.services()) {
            if (service.hasTasks()) {
                List<TaskEntry> tasks = byService.getOrDefault(service.id(), List.of());
                long running = tasks.stream()
                        .filter(task -> isRunning(service, task) && !down.contains(task.node()))
                        .count();
                summaries.put(
                        service.id(),
                        new Summary(
                                (int) running,
                                waiting.getOrDefault(service.id(), ""),
                                TaskCounts.of(state, service, tasks, down)));
            }
        }
        return summaries;
    }

    /** Outside a job, a task that has exited with code 0 and is not restarted counts as running, as it did in 0.2.0. */
    private static boolean isRunning(ServiceEntry service, TaskEntry task) {
        boolean hasSucceeded =
                task.phase() == TaskPhase.COMPLETE && result(task).equals(Optional.of(SwarmTask.Result.COMPLETE));
        return task.isWanted()
                && (task.phase() == TaskPhase.RUNNING || hasSucceeded && !ServiceTasks.isJob(service.settings()));
    }

    List<SwarmTask> all(String service) throws IOException {
        return list(
                service,
                state -> state.tasks().stream().filter(task -> task.service().equals(service)));
    }

    List<SwarmTask> history(String service) throws IOException {
        return list(service, state -> state.history(service).stream());
    }

    private List<SwarmTask> list(String id, Function<ClusterState, Stream<TaskEntry>> tasks) throws IOException {
        return member.requireManager().read(state -> {
            var specs = new HashMap<String, TaskSpec>(); // Most tasks of a service have the same specification.
            return state.service(id).stream()
                    .flatMap(service -> tasks.apply(state)
                            .sorted(Comparator.comparingInt(TaskEntry::slot)
                                    .thenComparing(TaskEntry::sinceMillis, Comparator.reverseOrder()))
                            .map(task -> describe(
                                    state, service, task, specs.computeIfAbsent(task.run(), StoredService::task))))
                    .toList();
        });
    }

    private static SwarmTask describe(ClusterState state, ServiceEntry service, TaskEntry task, TaskSpec spec) {
        String node =
                state.node(task.node()).map(state.nodeNames()::displayName).orElse(task.node());
        return new TaskSnapshot(
                task.id(),
                service.name() + "." + (task.slot() == 0 ? node : task.slot()),
                service.name(),
                node,
                spec,
                state(task),
                Instant.ofEpochMilli(task.sinceMillis()),
                task.text(),
                task.slot(),
                SwarmTask.Health.valueOf(task.details().health().name()),
                task.details().failures(),
                task.details().exitCode(),
                task.run().equals(service.settings().get(ServiceEntry.RUN)),
                result(task));
    }

    private static Optional<SwarmTask.Result> result(TaskEntry task) {
        boolean hasCompleted = task.phase() == TaskPhase.COMPLETE && task.isWanted();
        if (!hasCompleted && task.phase() != TaskPhase.ENDED) {
            return Optional.empty();
        }
        return Optional.of(
                switch (hasCompleted ? task.currentResult() : task.result()) {
                    case COMPLETE -> SwarmTask.Result.COMPLETE;
                    case FAILED, LOST -> SwarmTask.Result.FAILED;
                    case SHUTDOWN, NONE -> SwarmTask.Result.SHUTDOWN;
                });
    }

    private static SwarmTask.State state(TaskEntry task) {
        if (task.phase() == TaskPhase.ENDED) {
            return SwarmTask.State.COMPLETE;
        }
        if (!task.isWanted()) {
            return SwarmTask.State.ENDING;
        }
        return switch (task.phase()) {
            case ASSIGNED -> SwarmTask.State.ASSIGNED;
            case STARTING -> SwarmTask.State.STARTING;
            case RUNNING -> SwarmTask.State.RUNNING;
            case FAILED -> SwarmTask.State.FAILED;
            case COMPLETE -> SwarmTask.State.COMPLETE;
            case ENDING, ENDED -> SwarmTask.State.ENDING;
        };
    }
}
