package io.dunlin.docker;

import io.dunlin.common.threads.Supervised;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;

/** Creates Docker's networks directly on a node, and never leaves them. Thread-safe. */
record NodeParticipation(OverlayNode node) implements Participation, Supervised {
    @Override
    public OverlayNetwork join(NetworkSpec network) {
        return join(network, NetworkOptions.DEFAULT);
    }

    @Override
    public synchronized OverlayNetwork join(NetworkSpec network, NetworkOptions options) {
        return node.networks().stream()
                .filter(existing -> existing.spec().name().equals(network.name()))
                .findFirst()
                .orElseGet(() -> node.network(network, options));
    }

    @Override
    public void leave(String network) {}

    @Override
    public Supervisor supervisor() {
        return node.supervisor();
    }
}
