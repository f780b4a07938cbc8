package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Command.PlanTasks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The live and the ended tasks in the cluster state, and the task capacity that each node has reported. Not thread-safe. */
final class Tasks {
    /** The maximum length of a task's status message. */
    private static final int MAX_MESSAGE_LENGTH = 500;

    private final SortedMap<String, TaskEntry> byId = new TreeMap<>();

    /** The IDs of each node's tasks, keyed by node ID. */
    private final Map<String, SortedSet<String>> idsByNode = new HashMap<>();

    private final SortedMap<String, NodeCapacity> capacities = new TreeMap<>();
    private final TaskHistory history = new TaskHistory();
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

    void countPlan() {
        plans++;
    }

    TaskHistory history() {
        return history;
    }

    void setCapacity(String node, NodeCapacity offered) {
        capacities.put(node, offered.description(offered.description().sanitized()));
    }

    void removeCapacity(String node) {
        capacities.remove(node);
    }

    Optional<TaskEntry> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    void put(TaskEntry task) {
        remove(task.id());
        byId.put(task.id(), task);
        idsByNode.computeIfAbsent(task.node(), _ -> new TreeSet<>()).add(task.id());
    }

    void remove(String id) {
        TaskEntry removed = byId.remove(id);
        if (removed != null) {
            idsByNode.computeIfPresent(removed.node(), (_, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
        }
    }

    /** Returns a task as it is after a report, or empty if the node has no such task. Changes nothing. */
    Optional<TaskEntry> reported(String node, TaskReport report, long nowMillis) {
        return find(report.task())
                .filter(task -> task.node().equals(node))
                .map(task -> task.reported(report.phase(), truncated(report.text()), report.details(), nowMillis));
    }

    /** Returns the tasks that a plan retires, as they enter the history. Changes nothing. */
    List<TaskEntry> retiredBy(PlanTasks plan, long nowMillis) {
        var retired = new ArrayList<TaskEntry>();
        plan.retired()
                .forEach((id, reason) ->
                        find(id).ifPresent(task -> retired.add(task.retired(truncated(reason), nowMillis))));
        return retired;
    }

    static String truncated(String message) {
        return message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    }

    List<TaskEntry> on(String node) {
        return idsByNode.getOrDefault(node, Collections.emptySortedSet()).stream()
                .map(id -> find(id).orElseThrow())
                .toList();
    }

    /** Like {@link #on}, but lazy, and beginning with the first ID that is not less than {@code first}. */
    Stream<TaskEntry> startingAt(String node, String first) {
        SortedSet<String> ids = idsByNode.getOrDefault(node, Collections.emptySortedSet());
        return Stream.of(ids.tailSet(first), ids.headSet(first))
                .flatMap(Collection::stream)
                .map(id -> find(id).orElseThrow());
    }

    void write(ByteWriter out) {
        out.int32(plans)
                .list(byId.values(), (each, task) -> task.write(each))
                .list(capacities.entrySet(), (each, node) -> node.getValue().write(each.string(node.getKey())));
    }

    static Tasks read(ByteReader in) {
        var tasks = new Tasks();
        tasks.plans = in.int32();
        in.list(TaskEntry::read).forEach(tasks::put);
        in.list(each -> tasks.capacities.put(each.string(), NodeCapacity.read(each)) == null);
        return tasks;
    }

    void writeExtension(ByteWriter out) {
        byId.values().forEach(task -> task.writeExtension(out));
        capacities.values().forEach(capacity -> capacity.description().write(out));
        history.write(out);
    }

    void readExtension(ByteReader in) {
        byId.replaceAll((_, task) -> task.readExtension(in));
        capacities.replaceAll((_, capacity) -> capacity.description(NodeDescription.read(in)));
        history.read(in);
    }
}
