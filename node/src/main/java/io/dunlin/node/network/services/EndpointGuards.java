package io.dunlin.node.network.services;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.Problem;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.services.ClientPorts;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Passes the policies of a network's local endpoints to the data path when they change. Guarded by the node's lock. */
final class EndpointGuards {
    private static final PrintableLog LOG = PrintableLog.of(EndpointGuards.class);

    private final NodeEnvironment env;
    private final Guards guards;
    private final Vni vni;

    /** The policies that the data path has for each endpoint, by service. A new endpoint has no entry yet. */
    private final Map<Attachment, Map<String, AccessPolicy>> applied = new HashMap<>();

    /** The endpoints that accept nothing, because their policies are not known yet. */
    private final Set<Attachment> pending = new HashSet<>();

    /** The {@linkplain HostBackends bypasses} of policies that this node could not refuse, because they were set elsewhere. */
    private final Map<Attachment, String> bypassed = new HashMap<>();

    EndpointGuards(NodeEnvironment env, Guards guards, Vni vni) {
        this.env = env;
        this.guards = guards;
        this.vni = vni;
    }

    /** Replaces an endpoint's policies. The first call for an endpoint must precede the publication of its route. */
    void update(Attachment endpoint, Map<String, AccessPolicy> byService) {
        Map<String, AccessPolicy> before = applied.get(endpoint);
        if (pending.contains(endpoint) || !byService.equals(before == null ? Map.of() : before)) {
            guards.put(vni, endpoint.spec().addresses(), byService, () -> clientPorts(endpoint));
        }
        pending.remove(endpoint);
        applied.put(endpoint, byService);
        String bypass = HostBackends.bypass(endpoint.spec(), endpoint.options(), byService)
                .orElse(null);
        if (bypass == null) {
            bypassed.remove(endpoint);
        } else if (bypassed.put(endpoint, bypass) == null) {
            LOG.warn("node {}: {}", env.name(), bypass);
        }
    }

    /** Returns a problem for each endpoint whose policies do not hold against the host's networks. */
    List<Problem> problems() {
        return bypassed.entrySet().stream()
                .map(entry -> new Problem(
                        Problem.SECURITY, "rules of endpoint " + entry.getKey().name(), entry.getValue()))
                .toList();
    }

    /** Closes an endpoint to new flows until the next {@link #update}. */
    void markPending(Attachment endpoint) {
        if (!pending.contains(endpoint)) {
            guards.putPending(vni, endpoint.spec().addresses(), () -> clientPorts(endpoint));
            pending.add(endpoint);
        }
    }

    void remove(Attachment endpoint) {
        applied.remove(endpoint);
        pending.remove(endpoint);
        bypassed.remove(endpoint);
        guards.remove(vni, endpoint.spec().addresses());
    }

    private Set<Integer> clientPorts(Attachment endpoint) {
        // A new endpoint has connections only if its workload ran under an earlier node. A loose device is always new.
        boolean hasSurvived = env.platform().isResumed(endpoint.device())
                || endpoint.awaitsServices() && endpoint.options().looseDevice().isEmpty();
        if (!applied.containsKey(endpoint) && !hasSurvived) {
            return Set.of();
        }
        if (endpoint.device() instanceof MemoryDevice) {
            return endpoint.startedSockets()
                    .map(sockets -> sockets.withTcp(ClientPorts::of))
                    .orElse(Set.of());
        }
        EndpointSpec spec = endpoint.spec();
        try {
            return env.platform().callInNamespace(spec.place(), () -> ClientPorts.ofNamespace(spec.addresses()));
        } catch (IOException e) {
            env.errors().record("cannot list the open connections of an endpoint, so its first rule may reset them", e);
            return Set.of();
        }
    }
}
