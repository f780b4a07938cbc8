package io.dunlin.daemon.swarm;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import java.io.IOException;
import java.util.function.Consumer;

/** Integrates a node with other software on the host, such as a container engine. */
public interface Integration {
    /** Adds the settings that the integration needs to the node's configuration, before the node starts. */
    default NodePlan configure(NodePlan plan) throws IOException {
        return plan;
    }

    /** Sets up what must precede the node's first network, and ends with the node. */
    default void prepare(OverlayNode node, NodePlan plan) {}

    /**
     * Starts the integration and returns its session. The session's own {@code joinPolicy()} and {@code swarm()} are ignored.
     *
     * @param joinPolicy the policy for joining and leaving networks as endpoints are attached and detached
     * @param log receives a log line for each change
     */
    ClusterMode.Session startSession(
            OverlayNode node, JoinPolicy joinPolicy, NetworkReconciler networks, NodePlan plan, Consumer<String> log);
}
