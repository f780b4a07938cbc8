package io.dunlin.daemon.swarm;

import io.dunlin.daemon.desired.Wanted;
import io.dunlin.daemon.handlers.Participation;
import io.dunlin.node.NetworkSpec;

/** Has a node take part in a network of its swarm for as long as it has endpoints there. */
record WhileUsed(OfferedServices services) implements Participation {
    @Override
    public Wanted joined(Wanted wanted, String network) {
        return services.complete(
                wanted.network(network).isPresent() ? wanted : wanted.create(NetworkSpec.named(network)));
    }

    /** Keeps networks that the node's file names. */
    @Override
    public Wanted left(Wanted wanted, String network) {
        return wanted.release(network);
    }
}
