package io.dunlin.node;

import io.dunlin.node.services.ClientPorts;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Passes the policies of a network's local endpoints to the data path when they change. Guarded by the node's lock. */
final class EndpointGuards {
    private final NodeContext node;
    private final Vni vni;

    /** The policies that the data path has for each endpoint, by service. A new endpoint has no entry yet. */
    private final Map<Endpoint, Map<String, AccessPolicy>> applied = new HashMap<>();

    EndpointGuards(NodeContext node, Vni vni) {
        this.node = node;
        this.vni = vni;
    }

    /** Replaces an endpoint's policies. The first call for an endpoint must precede the publication of its route. */
    void update(Endpoint endpoint, Map<String, AccessPolicy> byService) {
        Map<String, AccessPolicy> before = applied.get(endpoint);
        boolean isRunning = before != null;
        if (!byService.equals(isRunning ? before : Map.of())) {
            node.guards()
                    .put(
                            vni,
                            endpoint.spec().addresses(),
                            byService,
                            () -> isRunning ? clientPorts(endpoint) : Set.of());
        }
        applied.put(endpoint, byService);
    }

    void remove(Endpoint endpoint) {
        applied.remove(endpoint);
        node.guards().remove(vni, endpoint.spec().addresses());
    }

    private Set<Integer> clientPorts(Endpoint endpoint) {
        if (endpoint.device() instanceof MemoryDevice) {
            return endpoint.startedSockets()
                    .map(sockets -> sockets.withTcp(ClientPorts::of))
                    .orElse(Set.of());
        }
        EndpointSpec spec = endpoint.spec();
        try {
            return node.platform().callInNamespace(spec.place(), () -> ClientPorts.ofNamespace(spec.addresses()));
        } catch (IOException e) {
            node.errors()
                    .record("cannot list the open connections of an endpoint, so its first rule may reset them", e);
            return Set.of();
        }
    }
}
