package io.dunlin.daemon.swarm;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Participation;
import java.io.IOException;
import java.util.function.Consumer;

/** Something on the host that a node serves beside its file and commands: a container engine. */
public interface Integration {
    /** Gives the node what it needs for that, before it starts. */
    default NodePlan completed(NodePlan plan) throws IOException {
        return plan;
    }

    /**
     * Begins to serve it. What the returned care says about participation does not count.
     *
     * @param participation which networks the node takes part in as endpoints come and go
     * @param lines gets one for each change, for people
     */
    ClusterMode.Care attend(
            Participation participation, NetworkReconciler networks, NodePlan plan, Consumer<String> lines);
}
