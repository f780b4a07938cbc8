package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The tasks in the cluster state, and the task capacity that each node has reported. Not thread-safe. */
final class Tasks {
    /** The maximum length of a task's status message. */
    private static final int MAX_MESSAGE_LENGTH = 500;

    private final SortedMap<String, TaskEntry> byId = new TreeMap<>();
    private final SortedMap<String, NodeCapacity> capacities = new TreeMap<>();
    private int plans;

    Collection<TaskEntry> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** Returns the capacity that each node has reported, keyed by node ID. */
    Map<String, NodeCapacity> capacities() {
        return Collections.unmodifiableMap(capacities);
    }

    /** Returns the number of scheduling plans applied so far. */
    int plans() {
        return plans;
    }

    void setCapacity(String node, NodeCapacity offered) {
        capacities.put(node, offered);
    }

    /**
     * Applies a scheduling plan. Tasks whose service or node has been removed since the plan was computed are skipped.
     */
    Outcome plan(PlanTasks plan, Predicate<String> isService, Predicate<String> isNode, long nowMillis) {
        if (plan.after() != plans) {
            return Outcome.rejected(
                    Reason.STALE,
                    "stale plan: it is based on plan " + plan.after() + ", but the latest plan is " + plans);
        }
        plans++;
        plan.started().stream()
                .filter(task -> isService.test(task.service()) && isNode.test(task.node()))
                .forEach(task -> byId.put(task.id(), task.phase(TaskPhase.ASSIGNED, "", nowMillis)));
        plan.stopped().forEach(id -> byId.computeIfPresent(id, (_, task) -> task.markedForShutdown()));
        return Outcome.DONE;
    }

    Outcome report(ReportTasks command, long nowMillis) {
        for (TaskReport report : command.reports()) {
            Optional<TaskEntry> task = Optional.ofNullable(byId.get(report.task()))
                    .filter(each -> each.node().equals(command.node()));
            if (task.isEmpty()) {
                continue; // The task has already been removed.
            }
            if (report.phase() == TaskPhase.ENDED) {
                byId.remove(report.task());
                continue;
            }
            String text = report.text().substring(0, Math.min(report.text().length(), MAX_MESSAGE_LENGTH));
            // Keep the timestamp if the phase is unchanged: a node reports the same phase again after a restart.
            boolean isSame = task.get().phase() == report.phase();
            byId.put(
                    report.task(),
                    task.get().phase(report.phase(), text, isSame ? task.get().sinceMillis() : nowMillis));
        }
        return Outcome.DONE;
    }

    /** Marks the tasks of a removed service for shutdown. */
    void shutDown(String service) {
        byId.replaceAll((_, task) -> task.service().equals(service) ? task.markedForShutdown() : task);
    }

    /** Removes the tasks and the capacity of a removed node. */
    void removeNode(String node) {
        byId.values().removeIf(task -> task.node().equals(node));
        capacities.remove(node);
    }

    List<TaskEntry> on(String node) {
        return byId.values().stream().filter(task -> task.node().equals(node)).toList();
    }

    void write(ByteWriter out) {
        out.int32(plans)
                .list(byId.values(), (each, task) -> task.write(each))
                .list(capacities.entrySet(), (each, node) -> node.getValue().write(each.string(node.getKey())));
    }

    static Tasks read(ByteReader in) {
        var tasks = new Tasks();
        tasks.plans = in.int32();
        in.list(TaskEntry::read).forEach(task -> tasks.byId.put(task.id(), task));
        in.list(each -> tasks.capacities.put(each.string(), NodeCapacity.read(each)) == null);
        return tasks;
    }
}
