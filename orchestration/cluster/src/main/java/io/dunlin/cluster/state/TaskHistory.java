package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tasks that have ended, oldest first. They are kept apart from the live tasks, so they cost no scheduling time.
 * The limits are part of the state format, because all managers must evict the same tasks. Not thread-safe.
 */
final class TaskHistory {
    /** The number of tasks kept per slot, which is Docker's default for {@code --task-history-limit}. */
    static final int MAX_PER_SLOT = 5;

    static final int MAX_TASKS = 2000;

    /** The maximum total length of the specifications and status messages, in characters. */
    static final int MAX_TOTAL_LENGTH = 1 << 20;

    private final List<TaskEntry> tasks = new ArrayList<>();
    private long totalLength;

    /** The tasks of each service, newest first. It is built on demand, and discarded by every change. */
    private @Nullable Map<String, List<TaskEntry>> byService;

    List<TaskEntry> all() {
        return Collections.unmodifiableList(tasks);
    }

    /** Returns the ended tasks of a service, newest first. */
    List<TaskEntry> of(String service) {
        if (byService == null) {
            var index = new HashMap<String, List<TaskEntry>>();
            tasks.reversed()
                    .forEach(task -> index.computeIfAbsent(task.service(), _ -> new ArrayList<>())
                            .add(task));
            byService = index;
        }
        return Collections.unmodifiableList(byService.getOrDefault(service, List.of()));
    }

    /** Adds a task, and returns the tasks that were evicted to make room for it. */
    List<TaskEntry> add(TaskEntry task) {
        byService = null;
        tasks.add(task);
        totalLength += length(task);
        var evicted = new ArrayList<TaskEntry>();
        int inSlot = 0;
        for (int i = tasks.size() - 1; i >= 0; i--) {
            if (isSameSlot(tasks.get(i), task) && ++inSlot > MAX_PER_SLOT) {
                evicted.add(removeAt(i));
            }
        }
        while (tasks.size() > MAX_TASKS || totalLength > MAX_TOTAL_LENGTH && tasks.size() > 1) {
            evicted.add(removeAt(0));
        }
        return evicted;
    }

    /** Returns the nodes whose tasks would be evicted if the given tasks were added. */
    Set<String> nodesEvictedBy(Collection<TaskEntry> ended) {
        if (ended.isEmpty()) {
            return Set.of();
        }
        var trial = new TaskHistory();
        trial.tasks.addAll(tasks);
        trial.totalLength = totalLength;
        var nodes = new HashSet<String>();
        ended.forEach(task -> trial.add(task).forEach(evicted -> nodes.add(evicted.node())));
        return Collections.unmodifiableSet(nodes);
    }

    /** Returns the nodes that ran a service's ended tasks. */
    Set<String> nodesOf(String service) {
        return of(service).stream().map(TaskEntry::node).collect(Collectors.toSet());
    }

    void removeService(String service) {
        byService = null;
        tasks.removeIf(task -> task.service().equals(service));
        totalLength = tasks.stream().mapToLong(TaskHistory::length).sum();
    }

    private TaskEntry removeAt(int index) {
        TaskEntry task = tasks.remove(index);
        totalLength -= length(task);
        return task;
    }

    /** The tasks of a global service all have slot 0, so there each node counts as a slot. */
    private static boolean isSameSlot(TaskEntry one, TaskEntry other) {
        return one.slot() == other.slot()
                && one.service().equals(other.service())
                && (one.slot() != 0 || one.node().equals(other.node()));
    }

    private static long length(TaskEntry task) {
        return (long) task.run().length() + task.text().length();
    }

    void write(ByteWriter out) {
        out.list(tasks, (each, task) -> {
            task.write(each);
            task.writeExtension(each);
        });
    }

    void read(ByteReader in) {
        tasks.addAll(in.list(each -> TaskEntry.read(each).readExtension(each)));
        totalLength = tasks.stream().mapToLong(TaskHistory::length).sum();
    }
}
