package io.dunlin.swarm.tasks.agent;

import io.dunlin.node.OverlayNetwork;
import java.io.IOException;

/** Joins and leaves networks on behalf of a node's tasks. */
public interface TaskNetworks {
    /** Joins a network and returns it. Called once for each task. */
    OverlayNetwork join(String network) throws IOException;

    /** Returns the current instance of a joined network, and rejoins it if the node has left it in the meantime. */
    OverlayNetwork find(String network) throws IOException;

    /**
     * Releases the network reference that {@link #join} acquired. The node stays attached if the network is still in
     * use.
     */
    void leave(String network);
}
