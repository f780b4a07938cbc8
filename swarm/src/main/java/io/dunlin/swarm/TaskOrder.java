package io.dunlin.swarm;

import io.dunlin.node.OverlayNetwork;
import java.io.IOException;

/** A task that is assigned to this node. The library implements this interface, and later versions may add methods. */
public interface TaskOrder {
    /** Returns the task's unique ID, which does not change when the task is restarted. */
    String id();

    /** Returns the task's human-readable name, such as {@code web.1.k3a9x2}. It is also a valid endpoint name. */
    String name();

    String service();

    /** Returns the task's slot number, starting at 1, or 0 for a global service. */
    int slot();

    TaskSpec spec();

    /** Returns the network to attach the task to. */
    OverlayNetwork network();

    /**
     * Returns the content of one of the task's {@linkplain TaskSpec#secrets() secrets}. The node fetches the secret
     * from a manager once, and caches it in memory for as long as the task is assigned to the node.
     *
     * @throws IOException if no manager is reachable, or the task has no access to a secret with this name
     */
    default byte[] secret(String name) throws IOException {
        throw new IOException("task " + name() + " has no access to secret " + name);
    }
}
