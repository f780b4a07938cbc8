package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.TaskEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A replica slot of a service, as in Docker Swarm. A replicated service has one numbered slot per replica, and a global
 * service has one slot per node. A slot usually holds one task. It holds two while the old task keeps running until its
 * replacement has started.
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
