package io.dunlin.engine.tasks;

import io.dunlin.swarm.Availability;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.SwarmTask.Result;
import io.dunlin.swarm.TaskSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Implements the filter {@code _up-to-date}, with which Docker's CLI waits for a service. It selects one task per slot
 * that has the service's current specification. The CLI assumes two things that are not true of this swarm, so stand-ins
 * fill the gaps:
 * <ul>
 *   <li>In the global modes, it takes the number of listed nodes for the goal. Here a node gets its new task only after
 *       the old one has stopped, so the CLI would declare an update finished after the first node.
 *   <li>It counts the completed tasks of a job. The history of a large job does not keep them all.
 * </ul>
 */
record CurrentTasks(SwarmService owner, Inventory inventory) {
    private record StandIn(
            String serviceId,
            String service,
            TaskSpec spec,
            int slot,
            String nodeId,
            Instant since,
            Optional<Result> result)
            implements SwarmTask {
        @Override
        public String id() {
            return serviceId + "-" + (slot == 0 ? nodeId : slot);
        }

        @Override
        public String name() {
            return service + "." + (slot == 0 ? nodeId : slot);
        }

        @Override
        public String node() {
            return nodeId;
        }

        @Override
        public State state() {
            return isPending() ? State.ASSIGNED : State.COMPLETE;
        }

        @Override
        public String why() {
            return "";
        }

        @Override
        public boolean isDesired() {
            return true;
        }

        @Override
        public boolean isPending() {
            return result.isEmpty();
        }
    }

    /** Selects among all tasks of the service. */
    List<SwarmTask> select(List<SwarmTask> tasks) {
        var bySlot = new LinkedHashMap<String, SwarmTask>();
        tasks.stream()
                .filter(this::isCurrent)
                .sorted(Comparator.comparingInt(this::rank).thenComparing(SwarmTask::since, Comparator.reverseOrder()))
                .forEach(task -> bySlot.putIfAbsent(isGlobal() ? task.nodeId() : Integer.toString(task.slot()), task));
        if (isGlobal()) {
            addAwaitedNodes(tasks, bySlot);
        } else if (owner.replicas().isJob() && owner.completed() >= owner.desired()) {
            for (int slot = 1; slot <= owner.desired(); slot++) {
                bySlot.putIfAbsent(Integer.toString(slot), standIn(slot, "", Optional.of(Result.COMPLETE)));
            }
        }
        return new ArrayList<>(bySlot.values());
    }

    private boolean isGlobal() {
        Replicas.Mode mode = owner.replicas().mode();
        return mode == Replicas.Mode.GLOBAL || mode == Replicas.Mode.GLOBAL_JOB;
    }

    /** A finished task may have the current specification from an earlier time, before an update and its rollback. */
    static boolean isOfCurrentRun(SwarmTask task, SwarmService service) {
        return task.isUpToDate()
                && (task.isDesired()
                        || service.tasksChanged().filter(task.since()::isBefore).isEmpty());
    }

    private boolean isCurrent(SwarmTask task) {
        if (!isOfCurrentRun(task, owner)) {
            return false;
        }
        if (task.result().isEmpty()) {
            return task.isDesired() && (inventory.liveNode(task).isPresent() || (task.isPending() && !isGlobal()));
        }
        return switch (task.result().get()) {
            case COMPLETE -> owner.replicas().isJob() || task.isDesired();
            case FAILED -> !isGlobal() || task.isDesired();
            case SHUTDOWN -> false;
        };
    }

    /** Prefers a job's completion, then the task that is running or on its way, and last a failure that explains a gap. */
    private int rank(SwarmTask task) {
        if (task.result().isPresent()) {
            return task.result().get() == Result.COMPLETE && owner.replicas().isJob() ? 0 : 3;
        }
        return task.state() == SwarmTask.State.RUNNING ? 1 : 2;
    }

    /** Adds the nodes that have or had another task of the service, until there are as many as the service should have. */
    private void addAwaitedNodes(List<SwarmTask> tasks, Map<String, SwarmTask> byNode) {
        tasks.stream()
                .filter(task -> !byNode.containsKey(task.nodeId()))
                .filter(task -> inventory
                        .liveNode(task)
                        .filter(node -> node.availability() == Availability.ACTIVE)
                        .isPresent())
                .sorted(Comparator.comparing((SwarmTask task) -> !task.isDesired())
                        .thenComparing(SwarmTask::since, Comparator.reverseOrder()))
                .map(SwarmTask::nodeId)
                .distinct()
                .limit(Math.max(0, owner.desired() - byNode.size()))
                .toList()
                .forEach(node -> byNode.put(node, standIn(0, node, Optional.empty())));
    }

    private SwarmTask standIn(int slot, String node, Optional<Result> result) {
        return new StandIn(
                owner.id(),
                owner.spec().name(),
                owner.tasks().orElseThrow(),
                slot,
                node,
                owner.revision().updated(),
                result);
    }
}
