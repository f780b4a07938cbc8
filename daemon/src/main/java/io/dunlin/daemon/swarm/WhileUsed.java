package io.dunlin.daemon.swarm;

import io.dunlin.node.NetworkSpec;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.Participation;

/** Has a node take part in a network of its swarm for as long as it has endpoints there. */
record WhileUsed(OfferedServices services) implements Participation {
    @Override
    public DesiredState joined(DesiredState wanted, String network) {
        return services.complete(
                wanted.network(network).isPresent() ? wanted : wanted.create(NetworkSpec.named(network)));
    }

    /** Keeps networks that the node's file names. */
    @Override
    public DesiredState left(DesiredState wanted, String network) {
        return wanted.release(network);
    }
}
