package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.TaskEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * What one task of a service is there for: the second of three, or the one on a certain node. Usually a seat has one task, and two while one makes way for another: the one that was there runs
 * until the next one does.
 */
final class Slot {
    /** The number of the seat in its service, from 1; 0: the service runs on every node. */
    final int slot;

    /** Tasks that are wanted, the longest-running ones first. */
    final List<TaskEntry> tasks = new ArrayList<>();

    /** Whether a task of it is being ended on a node that is there. */
    boolean isEnding;

    Slot(int slot) {
        this.slot = slot;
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
