package io.dunlin.daemon.swarm;

import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.config.PlanCheck;
import io.dunlin.docker.DockerPlugin;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Determines how a node runs: in a swarm, or standalone. */
public interface ClusterMode {
    /** Standalone mode, in which all settings come from the configuration file. */
    ClusterMode STANDALONE = new ClusterMode() {
        @Override
        public OverlayNode start(NodePlan plan) throws IOException {
            PlanCheck.checkKeys(plan);
            return OverlayNode.start(plan.node(), plan.options());
        }

        @Override
        public Optional<GossipConfig> gossip(NodePlan plan) {
            return Optional.ofNullable(plan.node().gossip());
        }

        @Override
        public boolean mayWaitForPeers(NodePlan plan) {
            return plan.node().gossip() != null;
        }

        @Override
        public NodePlan initialPlan(NodePlan plan) {
            return plan;
        }

        @Override
        public Session startSession(OverlayNode node, NetworkReconciler networks, NodePlan plan, Consumer<String> log) {
            return List::of;
        }
    };

    /** Starts a node with the given configuration, without joining its networks. */
    OverlayNode start(NodePlan plan) throws IOException;

    /** Returns the node's gossip configuration, or empty if gossip is disabled. */
    Optional<GossipConfig> gossip(NodePlan plan);

    /** Returns whether opening the initial networks can wait indefinitely for other nodes. */
    default boolean mayWaitForPeers(NodePlan plan) {
        return false;
    }

    /** Returns the part of the configuration that can be applied at startup. */
    NodePlan initialPlan(NodePlan plan);

    /**
     * Starts this mode's background tasks for a node. Examples are applying the swarm's cluster state, and joining the
     * networks omitted by {@link #initialPlan}.
     *
     * @param log receives a log line for each change
     */
    Session startSession(OverlayNode node, NetworkReconciler networks, NodePlan plan, Consumer<String> log);

    /** The background tasks that a cluster mode or an {@link Integration} runs for one node. Closing the session stops them. */
    interface Session extends AutoCloseable {
        /** Returns this session's control API routes, which extend or override the standard routes of a node. */
        List<Route> routes();

        /** Returns the node's swarm, or empty if the node is not in one. */
        default Optional<SwarmControl> swarm() {
            return Optional.empty();
        }

        /** Returns the policy for joining and leaving networks as endpoints are attached and detached. */
        default JoinPolicy joinPolicy() {
            return JoinPolicy.STATIC;
        }

        /**
         * Returns one line for each persistent failure, in the form "activity: reason", for the node's health report.
         */
        default List<String> failures() {
            return List.of();
        }

        /** Returns the Docker network driver that this session runs, if any. */
        default Optional<DockerPlugin> dockerDriver() {
            return Optional.empty();
        }

        /** Tells this session about the Docker network driver that another session runs. */
        default void useDockerDriver(DockerPlugin driver) {}

        @Override
        default void close() {}
    }
}
