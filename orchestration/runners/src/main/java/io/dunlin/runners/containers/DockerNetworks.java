package io.dunlin.runners.containers;

import io.dunlin.common.threads.Supervised;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.Participation;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.RejectedStateException;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adds the networks that Docker uses to the node's desired state, alongside those from the configuration file and from
 * commands.
 */
final class DockerNetworks implements Participation, Supervised {
    private static final String DOCKER = "Docker";

    private final Supervisor supervisor;
    private final NetworkReconciler networks;
    private final io.dunlin.node.reconcile.JoinPolicy participation;

    /** The networks that the node has joined only for Docker. */
    private final Set<String> joined = ConcurrentHashMap.newKeySet();

    DockerNetworks(
            Supervisor supervisor, NetworkReconciler networks, io.dunlin.node.reconcile.JoinPolicy participation) {
        this.supervisor = supervisor;
        this.networks = networks;
        this.participation = participation;
    }

    @Override
    public Supervisor supervisor() {
        return supervisor;
    }

    @Override
    public OverlayNetwork join(NetworkSpec network) throws IOException {
        return join(network, NetworkOptions.DEFAULT);
    }

    @Override
    public OverlayNetwork join(NetworkSpec network, NetworkOptions options) throws IOException {
        participation.leaveIfReplaced(network.name());
        networks.hold(network.name(), DOCKER);
        Optional<OverlayNetwork> existing = networks.network(network.name());
        if (existing.isPresent()) {
            return existing.get();
        }
        try {
            var _ = networks.change(desired -> joined(desired, network, options));
        } catch (RejectedStateException e) {
            networks.release(network.name(), DOCKER);
            // Stop tracking this network as joined only for Docker. Otherwise, if a command created the network later,
            // it would be removed when Docker stopped using it.
            joined.remove(network.name());
            throw new IllegalStateException(DesiredState.withoutCommandPrefix(e).getMessage(), e);
        }
        return networks.network(network.name())
                .orElseThrow(() -> new IOException("network " + network.name() + " is being removed from this node"));
    }

    private DesiredState joined(DesiredState desired, NetworkSpec network, NetworkOptions options) {
        if (desired.network(network.name()).isPresent()) {
            return desired;
        }
        joined.add(network.name());
        DesiredState inSwarm = participation.joinedNetwork(desired, network.name());
        return inSwarm.network(network.name()).isPresent() ? inSwarm : inSwarm.create(network, options, false);
    }

    @Override
    public void leave(String network) {
        networks.release(network, DOCKER);
        if (joined.remove(network)) {
            var _ = networks.change(desired -> desired.release(network));
        } else if (participation.isInSwarm()) {
            var _ = networks.change(desired -> participation.left(desired, network));
        }
    }

    @Override
    public void idle(String network) {
        if (participation.isInSwarm()) {
            leave(network);
        }
    }

    @Override
    public boolean mayExistInSwarm(String network) {
        return participation.mayExistInSwarm(network);
    }
}
