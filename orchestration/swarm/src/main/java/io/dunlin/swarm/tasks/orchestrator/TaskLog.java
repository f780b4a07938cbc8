package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskResult;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.swarm.health.TaskMessages;
import io.dunlin.swarm.scheduler.TaskKinds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Logs and counts the failures of all tasks, and logs their moves, on every manager. A task's history is short, so the log is
 * what remains once a service has been repaired. Only {@link #failures} is thread-safe.
 */
final class TaskLog {
    private static final PrintableLog LOG = PrintableLog.of(TaskLog.class);

    private record Slot(String service, int number) {}

    private record Line(boolean isWarning, String text) {}

    private final Consumer<String> log;

    /** A manager replays the Raft log when it starts, and must not report those changes again. */
    private final long startedMillis;

    private final Map<String, Long> failures = new ConcurrentHashMap<>();
    private final List<Line> lines = new ArrayList<>();
    private Map<String, TaskEntry> seen = Map.of();
    private long changes = -1;

    TaskLog(Consumer<String> log, long startedMillis) {
        this.log = log;
        this.startedMillis = startedMillis;
    }

    /** Returns how often the tasks of a service have failed since this manager started. */
    long failures(String service) {
        return failures.getOrDefault(service, 0L);
    }

    /**
     * Notes the changes since the previous call. This runs on the manager's thread, so it leaves the logging to {@link #flush}.
     *
     * @param lost the IDs of the nodes that are known to be down
     */
    void update(ClusterState state, Set<String> lost) {
        if (state.changes() == changes) {
            return;
        }
        boolean isFirst = changes < 0;
        changes = state.changes();
        var current = new HashMap<String, TaskEntry>();
        var added = new ArrayList<TaskEntry>();
        for (TaskEntry task :
                Stream.concat(state.tasks().stream(), state.history().stream()).toList()) {
            current.put(task.id(), task);
            TaskEntry before = seen.get(task.id());
            if (!isFirst && task.sinceMillis() >= startedMillis) {
                noteFailure(
                        state,
                        task,
                        before == null
                                ? TaskEntry.of(task.id(), task.service(), task.slot(), task.node(), task.run())
                                : before);
                if (before == null && task.slot() != 0) {
                    added.add(task);
                }
            }
        }
        noteMoves(state, added, current, lost);
        seen = current;
        failures.keySet().removeIf(service -> state.service(service).isEmpty());
    }

    private void noteFailure(ClusterState state, TaskEntry task, TaskEntry before) {
        int count = task.details().failures() - before.details().failures();
        if (count > 0) {
            failures.merge(task.service(), (long) count, Long::sum);
        }
        if (count > 0 || task.phase() == TaskPhase.FAILED && before.phase() != TaskPhase.FAILED) {
            lines.add(new Line(
                    true,
                    describe(state, task) + " on node " + nameOf(state, task.node()) + " has failed"
                            + (count > 1 ? " " + count + " times" : "") + ": " + TaskMessages.causeOfFailure(task)));
        }
    }

    private void noteMoves(
            ClusterState state, List<TaskEntry> added, Map<String, TaskEntry> current, Set<String> lost) {
        if (added.isEmpty()) {
            return;
        }
        var latest = new HashMap<Slot, TaskEntry>();
        for (TaskEntry task : seen.values()) {
            latest.merge(
                    new Slot(task.service(), task.slot()),
                    current.getOrDefault(task.id(), task),
                    (one, other) -> one.createdMillis() > other.createdMillis() ? one : other);
        }
        added.sort(Comparator.comparingLong(TaskEntry::createdMillis));
        for (TaskEntry task : added) {
            TaskEntry previous = latest.put(new Slot(task.service(), task.slot()), task);
            if (previous != null && !previous.node().equals(task.node())) {
                lines.add(new Line(
                        false,
                        describe(state, task) + " moves from node " + nameOf(state, previous.node()) + " to node "
                                + nameOf(state, task.node()) + reason(state, previous, task, lost)));
            }
        }
    }

    /** Returns the end of a sentence about a move, or an empty string if the state does not show its reason. */
    private static String reason(ClusterState state, TaskEntry previous, TaskEntry task, Set<String> lost) {
        NodeCapacity capacity = state.capacities().get(previous.node());
        if (capacity == null) {
            return ", because its old node has been removed";
        } else if (TaskKinds.isShutDown(capacity)) {
            return ", because its old node has shut down";
        } else if (lost.contains(previous.node())) {
            return ", because its old node is down";
        } else if (state.node(previous.node())
                .filter(node -> node.availability() == Availability.DRAIN)
                .isPresent()) {
            return ", because its old node is drained";
        } else if (capacity.kinds().contains(TaskKinds.CANNOT_STORE)) {
            return ", because its old node cannot write its files";
        } else if (!previous.run().equals(task.run())) {
            return " in an update";
        }
        return previous.result() == TaskResult.FAILED ? " after its failures" : "";
    }

    private static String describe(ClusterState state, TaskEntry task) {
        return "task " + state.service(task.service()).map(ServiceEntry::name).orElse(task.service()) + "."
                + (task.slot() == 0 ? nameOf(state, task.node()) : task.slot()) + " (" + task.shortId() + ")";
    }

    private static String nameOf(ClusterState state, String node) {
        return state.node(node).map(state.nodeNames()::displayName).orElse(node);
    }

    /** Logs what {@link #update} has noted. */
    void flush() {
        List<Line> due = List.copyOf(lines);
        lines.clear();
        for (Line line : due) {
            if (line.isWarning()) {
                LOG.warn(log, line.text());
            } else {
                LOG.info(log, line.text());
            }
        }
    }
}
