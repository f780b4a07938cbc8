package io.dunlin.daemon.swarm;

import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.assembly.SwarmAgent;
import java.util.function.BooleanSupplier;

/**
 * Exposes the operations of a running swarm node to the control API. An instance is valid until the overlay node stops.
 * Thread-safe.
 */
public final class SwarmControl {
    private final Swarm swarm;
    private final BooleanSupplier isManager;

    public SwarmControl(Swarm swarm, BooleanSupplier isManager) {
        this.swarm = swarm;
        this.isManager = isManager;
    }

    /** Returns the API for managing the swarm's networks, services, tasks, secrets and nodes. */
    public Swarm swarm() {
        return swarm;
    }

    /** Returns whether this node is currently a manager. */
    public boolean isManager() {
        return isManager.getAsBoolean();
    }

    /**
     * Validates a task update without applying it. Throws the same exceptions as {@link Swarm#updateTasks} if the
     * update is invalid.
     */
    public static void checkUpdate(TaskSpec oldSpec, Replicas oldReplicas, TaskSpec newSpec, Replicas newReplicas) {
        SwarmAgent.checkUpdate(oldSpec, oldReplicas, newSpec, newReplicas);
    }
}
