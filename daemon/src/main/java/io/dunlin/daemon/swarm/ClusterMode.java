package io.dunlin.daemon.swarm;

import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Participation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What a node belongs to, beside what its file says: a swarm, or nothing. */
public interface ClusterMode {
    /** A node outside of any swarm: its file says everything. */
    ClusterMode NOTHING = new ClusterMode() {
        @Override
        public OverlayNode start(NodePlan plan) throws IOException {
            return OverlayNode.start(plan.node(), plan.options());
        }

        @Override
        public Optional<GossipConfig> gossip(NodePlan plan) {
            return Optional.ofNullable(plan.node().gossip());
        }

        @Override
        public NodePlan first(NodePlan plan) {
            return plan;
        }

        @Override
        public Care attend(OverlayNode node, NetworkReconciler networks, NodePlan plan, Consumer<String> lines) {
            return List::of;
        }
    };

    /** Starts the node that a plan describes, without its networks. */
    OverlayNode start(NodePlan plan) throws IOException;

    /** Returns the settings that the node gossips with; empty if it does not gossip. */
    Optional<GossipConfig> gossip(NodePlan plan);

    /** Leaves out what the node cannot have yet. */
    NodePlan first(NodePlan plan);

    /**
     * Gives the node what its swarm has for it, and later what was missing at first.
     *
     * @param lines gets one for each change, for people
     */
    Care attend(OverlayNode node, NetworkReconciler networks, NodePlan plan, Consumer<String> lines);

    /** The same with something that the node serves beside. */
    default ClusterMode with(Integration companion) {
        return new Accompanied(this, companion);
    }

    /** Looks after a node until it is closed. */
    interface Care extends AutoCloseable {
        /** Requests that this node answers beside those of every node, or in place of them. */
        List<Route> requests();

        /** Returns the node's swarm, or empty if the node is not in one. */
        default Optional<SwarmControl> swarm() {
            return Optional.empty();
        }

        /** Says which networks the node takes part in as its endpoints come and go. */
        default Participation participation() {
            return Participation.AS_TOLD;
        }

        /** Returns one line for each lasting failure, in the form "activity: reason", for the node's health report. */
        default List<String> troubles() {
            return List.of();
        }

        @Override
        default void close() {}
    }
}
