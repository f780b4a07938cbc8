package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.TaskEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A replica slot of a service, as in Docker Swarm. A replicated service has one numbered slot per replica, and a global
 * service has one slot per node. A slot usually holds one task. It holds more while an old task keeps running until its
 * replacement has started, or while the node of a replaced task is unreachable.
 */
final class Slot {
    /** The slot number as text, or the node ID if the service is global. */
    final String key;

    /** The slot number, starting at 1; 0 for a global service. */
    final int number;

    /** The tasks whose desired state is running, including those that the current step starts. */
    final List<TaskEntry> tasks = new ArrayList<>();

    /** The tasks that are shutting down or have ended, most recent first. */
    final List<TaskEntry> past = new ArrayList<>();

    /** Whether a task of this slot is shutting down on a reachable node. */
    boolean isStopping;

    Slot(String key, int number) {
        this.key = key;
        this.number = number;
    }

    boolean isEmpty() {
        return tasks.isEmpty();
    }

    Optional<TaskEntry> last() {
        return past.stream().findFirst();
    }
}
