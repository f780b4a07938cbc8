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
import java.util.stream.Stream;

/** A cluster mode combined with an integration, such as Docker's network driver. */
record Accompanied(ClusterMode belonging, Integration companion) implements ClusterMode {
    @Override
    public OverlayNode start(NodePlan plan) throws IOException {
        return belonging.start(companion.completed(plan));
    }

    @Override
    public Optional<GossipConfig> gossip(NodePlan plan) {
        return belonging.gossip(plan);
    }

    @Override
    public NodePlan first(NodePlan plan) {
        return belonging.first(plan);
    }

    @Override
    public Care attend(OverlayNode node, NetworkReconciler networks, NodePlan plan, Consumer<String> lines) {
        Care first = belonging.attend(node, networks, plan, lines);
        try {
            return new Both(first, companion.attend(first.participation(), networks, plan, lines));
        } catch (RuntimeException e) {
            first.close();
            throw e;
        }
    }

    private record Both(Care first, Care second) implements Care {
        @Override
        public List<Route> requests() {
            return Stream.concat(first.requests().stream(), second.requests().stream())
                    .toList();
        }

        @Override
        public Optional<SwarmControl> swarm() {
            return first.swarm();
        }

        @Override
        public Participation participation() {
            return first.participation();
        }

        @Override
        public List<String> troubles() {
            return Stream.concat(first.troubles().stream(), second.troubles().stream())
                    .toList();
        }

        @Override
        public void close() {
            second.close();
            first.close();
        }
    }
}
