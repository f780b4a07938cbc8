package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.TaskEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * One replica position of a service, such as the second of three, or one node of a global service. A slot usually has
 * one task, and has two while an old task keeps running until its replacement runs.
 */
final class Slot {
    /** The slot number, starting at 1; 0 for a global service. */
    final int number;

    /** The tasks whose desired state is running, longest-running first. */
    final List<TaskEntry> tasks = new ArrayList<>();

    /** Whether a task of this slot is shutting down on a live node. */
    boolean isStopping;

    Slot(int number) {
        this.number = number;
    }

    void sort() {
        tasks.sort(Comparator.comparing((TaskEntry task) -> !task.isRunning())
                .thenComparingLong(TaskEntry::sinceMillis)
                .thenComparing(TaskEntry::id));
    }

    boolean isEmpty() {
        return tasks.isEmpty();
    }
}
