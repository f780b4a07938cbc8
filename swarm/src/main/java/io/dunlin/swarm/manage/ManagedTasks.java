package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.scheduler.Observed;
import io.dunlin.cluster.scheduler.ServiceTasks;
import io.dunlin.cluster.scheduler.TaskPlanner;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskOutput;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.TaskSettings;
import io.dunlin.swarm.tasks.OutputRequest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** Lists, updates and rolls back the tasks of a swarm's services. */
record ManagedTasks(ClusterMember member, Host host) {
    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(5);

    /** An immutable snapshot of a task. */
    private record TaskSnapshot(
            String id, String name, String service, String node, TaskSpec spec, State state, Instant since, String why)
            implements SwarmTask {}

    /** A service's task summary: the number of running tasks, and the reason why the others are pending. */
    record Summary(int running, String waitsFor) {
        /** The empty summary, used for services without tasks and for all services on a worker. */
        static final Summary NONE = new Summary(0, "");
    }

    /** Updates a service's task specification or scheduling settings. */
    void update(String id, TaskSpec spec, Replicas replicas) throws IOException {
        ClusterStore manager = member.requireManager();
        ServiceEntry before = manager.find(state -> state.service(id));
        ServiceTasks tasks = TaskSettings.of(spec, replicas);
        TaskRules.check(ServiceTasks.of(before), tasks);
        set(manager, before, tasks.applyTo(before.settings(), host.clock().millis()));
    }

    void rollBack(String id) throws IOException {
        ClusterStore manager = member.requireManager();
        ServiceEntry before = manager.find(state -> state.service(id));
        SortedMap<String, String> settings =
                ServiceTasks.rollBack(before.settings(), host.clock().millis());
        if (settings.isEmpty()) {
            throw new IllegalStateException(
                    "service " + before.name()
                            + " cannot be rolled back: it has no previous specification, or that specification used a secret that has been removed");
        }
        set(manager, before, settings);
    }

    private static void set(ClusterStore manager, ServiceEntry before, SortedMap<String, String> settings)
            throws IOException {
        Commits.commit(manager, new Command.UpdateService(before.id(), before.ports(), settings));
        var _ = manager.find(state ->
                state.service(before.id()).filter(after -> after.settings().equals(settings)));
    }

    /**
     * Returns the task summary for each service, keyed by service ID. The scheduler is run for all services together,
     * because they compete for the same node capacity.
     */
    Map<String, Summary> summaries() throws IOException {
        Optional<? extends ClusterStore> manager = member.manager();
        return manager.isEmpty() ? Map.of() : manager.get().read(this::summaries);
    }

    private Map<String, Summary> summaries(ClusterState state) {
        Map<String, String> waiting = TaskPlanner.plan(
                        state, Observed.NOTHING, () -> "", host.clock().millis())
                .waiting();
        Map<String, Long> running = state.tasks().stream()
                .filter(task -> task.isWanted() && task.isRunning())
                .collect(Collectors.groupingBy(TaskEntry::service, Collectors.counting()));
        return state.services().stream()
                .filter(ServiceEntry::hasTasks)
                .map(ServiceEntry::id)
                .collect(Collectors.toMap(
                        id -> id,
                        id -> new Summary(running.getOrDefault(id, 0L).intValue(), waiting.getOrDefault(id, ""))));
    }

    List<SwarmTask> all(String id) throws IOException {
        ClusterStore manager = member.requireManager();
        return manager.read(state -> {
            String service = state.service(id).map(ServiceEntry::name).orElse(id);
            return state.tasks().stream()
                    .filter(task -> task.service().equals(id))
                    .sorted(Comparator.comparingInt(TaskEntry::slot)
                            .thenComparing(TaskEntry::sinceMillis, Comparator.reverseOrder()))
                    .map(task -> describe(state, service, task))
                    .toList();
        });
    }

    TaskOutput output(String id, String position, int lines, int mostBytes) throws IOException {
        ClusterStore manager = member.requireManager();
        String node = manager.read(state -> state.tasks().stream()
                        .filter(task -> task.id().equals(id))
                        .findFirst())
                .orElseThrow(() -> new IllegalStateException("task " + id + " no longer exists"))
                .node();
        return OutputRequest.response(
                manager.queryNode(node, new OutputRequest(id, position, lines, mostBytes).toBytes(), OUTPUT_TIMEOUT));
    }

    private static SwarmTask describe(ClusterState state, String service, TaskEntry task) {
        String node = state.node(task.node()).map(NodeEntry::name).orElse(task.node());
        return new TaskSnapshot(
                task.id(),
                service + "." + (task.slot() == 0 ? node : task.slot()),
                service,
                node,
                StoredService.task(task.run()),
                state(task),
                Instant.ofEpochMilli(task.sinceMillis()),
                task.text());
    }

    private static SwarmTask.State state(TaskEntry task) {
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
