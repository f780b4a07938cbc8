package io.dunlin.cluster.state;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import java.util.List;

/** A cluster state with one manager, "m1", which sends all requests. */
final class Swarm {
    static final String MANAGER = "m1";
    static final String ROOT = "root certificate";

    ClusterState state = ClusterState.empty();
    private long number;
    private long nowMillis = 1_800_000_000_000L;

    Swarm(IpamConfig pools) {
        Outcome begun = ask(new Command.InitSwarm("s1", node(MANAGER, Role.MANAGER), ROOT, pools, 4789));
        if (!(begun instanceof Outcome.Done)) {
            throw new IllegalStateException(begun.toString());
        }
    }

    static NodeEntry node(String id, Role role) {
        return NodeEntry.of(id, "host-of-" + id, role, ClusterState.NEWEST_LEVEL, 7);
    }

    Request request(Command command) {
        number++;
        return new Request(MANAGER, number, number, nowMillis, command);
    }

    Outcome ask(Command command) {
        return state.apply(request(command));
    }

    void pass(long millis) {
        nowMillis += millis;
    }

    /** Creates a network whose VNI and subnets are allocated from the pools. */
    NetworkEntry network(String name) {
        ask(new Command.CreateNetwork(NetworkEntry.of("id-of-" + name, name)));
        return state.network(name).orElseThrow();
    }

    /** Attaches an endpoint and returns its addresses. */
    List<Address> attach(NetworkEntry network, String node, String endpoint) {
        ask(new Command.Attach(network.id(), node, endpoint, List.of()));
        return state.addresses(network.id(), node, endpoint);
    }
}
