package io.dunlin.agent.node;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.swarm.assembly.MemberStatus;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** What the JVM's node joins: a cluster that has only gossip, or a swarm. The methods are called in this order. */
sealed interface Cluster permits GossipCluster, SwarmCluster {
    /** Blocks until the cluster is reachable, and returns the node's complete configuration. */
    NodePlan find() throws IOException, InterruptedException;

    /** Throws {@link io.dunlin.overlay.input.BadInput} if the node's token does not allow the JVM's endpoint. */
    default void checkScope(String network, Optional<String> service, Map<String, String> labels) {}

    /** Starts the node, without any network. */
    OverlayNode start(NodePlan plan) throws IOException;

    /**
     * Blocks until the node can open its network, and returns the name of that network.
     *
     * @param requested the name that the user has chosen, if any
     */
    String awaitNetwork(OverlayNode node, Optional<String> requested) throws InterruptedException;

    /** Starts to apply the cluster's services to the node's open networks, unless gossip does that. */
    Optional<SwarmControl> follow(OverlayNode node, NetworkReconciler networks);

    /** Returns the node's swarm membership, or empty without a swarm. */
    Optional<MemberStatus> membership();

    /** Describes the node's place in the cluster for the line that is printed at the start. */
    String describe(OverlayNode node);
}
