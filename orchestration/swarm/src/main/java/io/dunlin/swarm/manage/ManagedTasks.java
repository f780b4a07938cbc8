package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.Revision;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.manage.TaskSummaries.Summary;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the tasks of a swarm's services. Thread-safe. */
record ManagedTasks(ClusterMember member, TaskSummaries summaries, ParsedServices parsed) {
    /** The end of a message that is not true of a task that has been stopped. */
    private static final Pattern RESTARTING = Pattern.compile("; restarting in [0-9]+ ms$");

    private static final Comparator<TaskEntry> BY_SLOT =
            Comparator.comparingInt(TaskEntry::slot).thenComparing(TaskEntry::sinceMillis, Comparator.reverseOrder());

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
            Optional<Result> result,
            String serviceId,
            String nodeId,
            boolean isDesired,
            boolean isPending,
            Map<String, List<IpAddress>> addresses,
            String containerId,
            Revision revision)
            implements SwarmTask {}

    /** A task, with what only the rest of the cluster state tells about it. */
    private record Listed(
            TaskEntry task, Optional<ServiceEntry> service, String node, Map<String, List<IpAddress>> addresses) {}

    List<SwarmTask> current(String service) throws IOException {
        return list(state -> state.tasks().stream()
                .filter(task -> task.service().equals(service))
                .sorted(BY_SLOT));
    }

    List<SwarmTask> history(String service) throws IOException {
        return list(state -> state.history(service).stream().sorted(BY_SLOT));
    }

    /** Returns the pending, current and finished tasks of the services whose IDs match. */
    List<SwarmTask> all(Predicate<String> isListed) throws IOException {
        NodeLiveness peers = summaries.liveness();
        return list(state -> {
            List<ServiceEntry> services = state.services().stream()
                    .filter(service -> isListed.test(service.id()))
                    .toList();
            Map<String, Summary> byId = summaries.of(state, services, peers);
            return Stream.concat(
                            services.stream()
                                    .flatMap(service ->
                                            pending(state, service, byId.getOrDefault(service.id(), Summary.NONE))),
                            Stream.concat(state.tasks().stream(), state.history().stream())
                                    .filter(task -> isListed.test(task.service())))
                    .sorted(Comparator.comparing(TaskEntry::service).thenComparing(BY_SLOT));
        });
    }

    /** Returns a placeholder without a node for each pending slot. Its ID has the length and alphabet of a task's. */
    private static Stream<TaskEntry> pending(ClusterState state, ServiceEntry service, Summary summary) {
        return summary.pendingSlots().stream()
                .distinct()
                .map(slot -> new TaskEntry(
                        UUID.nameUUIDFromBytes((service.id() + "." + slot).getBytes(StandardCharsets.UTF_8))
                                .toString()
                                .replace("-", "")
                                .substring(0, Math.min(service.id().length(), 32)),
                        service.id(),
                        slot,
                        "",
                        service.run(),
                        true,
                        TaskPhase.ASSIGNED,
                        summary.waitsFor(),
                        state.revisions().of(service).updatedMillis()));
    }

    /** Reads the entries first and parses them afterwards, because a read blocks the manager's thread. */
    private List<SwarmTask> list(Function<ClusterState, Stream<TaskEntry>> tasks) throws IOException {
        List<Listed> listed = member.requireManager().read(state -> {
            var addresses = new TaskAddresses(state);
            var names = new HashMap<String, String>();
            return tasks.apply(state)
                    .map(task -> new Listed(
                            task,
                            state.service(task.service()),
                            names.computeIfAbsent(
                                    task.node(),
                                    id -> state.node(id)
                                            .map(state.nodeNames()::displayName)
                                            .orElse(id)),
                            addresses.of(task)))
                    .toList();
        });
        return listed.stream().map(this::describe).toList();
    }

    private SwarmTask describe(Listed listed) {
        TaskEntry task = listed.task();
        String service = listed.service().map(ServiceEntry::name).orElse(task.service());
        return new TaskSnapshot(
                task.id(),
                service + "." + (task.slot() == 0 ? listed.node() : task.slot()),
                service,
                listed.node(),
                parsed.task(task.run()).orElse(ParsedService.UNREADABLE_TASK),
                state(task),
                Instant.ofEpochMilli(task.sinceMillis()),
                task.isWanted() ? task.text() : RESTARTING.matcher(task.text()).replaceFirst(""),
                task.slot(),
                SwarmTask.Health.valueOf(task.details().health().name()),
                task.details().failures(),
                task.details().exitCode(),
                listed.service().filter(each -> isUpToDate(task, each)).isPresent(),
                result(task),
                task.service(),
                task.node(),
                task.isWanted(),
                task.node().isEmpty(),
                listed.addresses(),
                task.details().containerId(),
                revision(task));
    }

    /** A job can return to an earlier specification. The tasks that have ended by then belong to the earlier run. */
    private static boolean isUpToDate(TaskEntry task, ServiceEntry service) {
        boolean isOfEarlierRun = task.phase() == TaskPhase.ENDED
                && service.isJob()
                && task.createdMillis() < ProgressCodec.changedMillis(service);
        return service.hasTasks() && task.run().equals(service.run()) && !isOfEarlierRun;
    }

    /** Derives an index that grows whenever the task enters another phase or is told to stop. */
    private static Revision revision(TaskEntry task) {
        long created = task.createdMillis() == 0 ? task.sinceMillis() : task.createdMillis();
        return new Revision(
                2 * Math.max(0, task.sinceMillis() - task.createdMillis()) + (task.isWanted() ? 1 : 2),
                Instant.ofEpochMilli(created),
                Instant.ofEpochMilli(task.sinceMillis()));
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
