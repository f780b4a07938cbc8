package io.dunlin.swarm.tasks;

import io.dunlin.node.OverlayNetwork;
import java.io.IOException;

/**
 * One task's reference to its network. The node stays attached to the network as long as the task is assigned to the
 * node. Not thread-safe.
 */
final class TaskNetwork {
    private final TaskNetworks networks;
    private final String name;
    private boolean isJoined;

    TaskNetwork(TaskNetworks networks, String name) {
        this.networks = networks;
        this.name = name;
    }

    /**
     * Returns the current network instance. The instance changes when the node leaves the network and rejoins it with
     * different settings.
     */
    OverlayNetwork get() throws IOException {
        OverlayNetwork network = isJoined ? networks.find(name) : networks.join(name);
        isJoined = true;
        return network;
    }

    void leave() {
        if (isJoined) {
            isJoined = false;
            networks.leave(name);
        }
    }
}
