package io.dunlin.node;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.node.state.services.ClientPorts;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Passes the policies of a network's local endpoints to the data path when they change. Guarded by the node's lock. */
final class EndpointGuards {
    private static final PrintableLog LOG = PrintableLog.of(EndpointGuards.class);

    private final NodeContext node;
    private final Vni vni;

    /** The policies that the data path has for each endpoint, by service. A new endpoint has no entry yet. */
    private final Map<Endpoint, Map<String, AccessPolicy>> applied = new HashMap<>();

    /** The endpoints that have had a policy. */
    private final Set<Endpoint> guarded = new HashSet<>();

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
        if (!byService.isEmpty()
                && guarded.add(endpoint)
                && isInNodesNamespace(endpoint.spec().place())) {
            LOG.warn(
                    "node {}: endpoint {} has access rules, but is in the host's network namespace, where they do not apply to"
                            + " clients on the host's networks: give it its own namespace, or firewall its ports",
                    node.name(),
                    endpoint.spec().name());
        }
    }

    private static boolean isInNodesNamespace(EndpointSpec.Place place) {
        return switch (place) {
            case EndpointSpec.Place.OwnNamespace() -> true;
            case EndpointSpec.Place.InMemory() -> false;
            case EndpointSpec.Place.NamespacePath(Path path) -> isNodesNamespace(path);
            case EndpointSpec.Place.NamespacePid(long pid) -> isNodesNamespace(Path.of("/proc/" + pid + "/ns/net"));
        };
    }

    private static boolean isNodesNamespace(Path namespace) {
        try {
            return Files.isSameFile(namespace, Path.of("/proc/self/ns/net"));
        } catch (IOException e) {
            return false; // The workload has gone, and nobody can reach it.
        }
    }

    void remove(Endpoint endpoint) {
        applied.remove(endpoint);
        guarded.remove(endpoint);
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
