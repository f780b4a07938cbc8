package io.dunlin.swarm;

import io.dunlin.node.OverlayNetwork;
import java.io.IOException;

/** A task that a node is to run. The library makes these; later versions may say more. */
public interface TaskOrder {
    /** Returns the id of this task alone. A task that is started again keeps it. */
    String id();

    /** Returns its name for people, which is also a legal name for its endpoint: {@code web.1.k3a9x2}. */
    String name();

    String service();

    /** Returns its number in the service, from 1; 0: the service runs on every node. */
    int slot();

    TaskSpec spec();

    /** Returns the network that it is to be attached to. */
    OverlayNetwork network();

    /**
     * Returns the content of one of the task's {@linkplain TaskSpec#secrets() secrets}. The node asks a manager once, and keeps the answer in memory for as long as it has the task.
     *
     * @throws IOException if no manager is reached, or the task does not get a secret of this name
     */
    default byte[] secret(String name) throws IOException {
        throw new IOException("task " + name() + " gets no secret " + name);
    }
}
