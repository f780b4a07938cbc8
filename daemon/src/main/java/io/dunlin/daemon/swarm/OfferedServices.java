package io.dunlin.daemon.swarm;

import io.dunlin.cluster.manager.Membership;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.swarm.overlay.SwarmServices;
import java.util.List;
import java.util.function.Consumer;

/** Has a node offer the services that the swarm has in its networks, as they are now. */
final class OfferedServices implements AutoCloseable {
    private final AcceptedServices accepted;
    private final SwarmServices services;

    OfferedServices(Membership membership, NetworkReconciler networks, Consumer<String> lines) {
        this.accepted = new AcceptedServices(all -> {
            var _ = networks.change(wanted -> wanted.ofSwarm(all));
        });
        this.services = new SwarmServices(membership, accepted::offer, lines);
    }

    /** Adds the services that the swarm has in these networks now. Networks that the node has just joined need that. */
    DesiredState complete(DesiredState wanted) {
        return wanted.ofSwarm(accepted.withoutRefused(services.now()));
    }

    /** Returns one line for each current reason why this node does not offer a service. */
    List<String> troubles() {
        return services.troubles();
    }

    @Override
    public void close() {
        services.close();
    }
}
