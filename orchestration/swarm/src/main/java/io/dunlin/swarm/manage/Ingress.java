package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.NetworkEntry;
import java.io.IOException;

/**
 * The ingress network, which carries the traffic of published ports. As in Docker, it gets the first subnet of the
 * first address pool, unless the host uses that pool (see {@link SubnetChoice}).
 */
public final class Ingress {
    private static final String NAME = "ingress";

    private Ingress() {}

    /** Creates the ingress network unless the swarm already has one. */
    public static void create(ClusterStore manager, Host host) throws IOException {
        if (!manager.read(state -> state.networks().stream().anyMatch(NetworkEntry::isIngress))) {
            NetworkEntry ingress = NetworkEntry.of(Identifiers.next(host.random()), NAME)
                    .ingress()
                    .encrypted();
            SubnetChoice.create(manager, ingress, host.routes());
        }
    }
}
