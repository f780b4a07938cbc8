package io.dunlin.daemon.swarm;

import io.dunlin.swarm.Swarm;
import java.util.function.BooleanSupplier;

/**
 * Exposes the operations of a running swarm node to the control API. An instance is valid until the overlay node stops.
 * Thread-safe.
 *
 * @param swarm the API for managing the swarm's networks, services, tasks, secrets and nodes
 */
public record SwarmControl(Swarm swarm, BooleanSupplier managerCheck, ImageResolver images) {
    /** Creates the control of a node without a container engine. */
    public SwarmControl(Swarm swarm, BooleanSupplier managerCheck) {
        this(swarm, managerCheck, ImageResolver.NONE);
    }

    public boolean isManager() {
        return managerCheck.getAsBoolean();
    }
}
