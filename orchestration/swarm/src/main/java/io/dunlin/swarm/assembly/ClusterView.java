package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.swarm.ClusterSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a member can tell about its swarm as a whole. Thread-safe. */
public final class ClusterView {
    private final ClusterMember membership;

    private record Settings(
            IpamConfig pools,
            int dataPathPort,
            Duration certificateLifetime,
            Duration dispatcherHeartbeat,
            List<String> rootCertificates,
            boolean isRotatingRoot,
            List<String> uncertifiedNodes)
            implements ClusterSettings {}

    ClusterView(ClusterMember membership) {
        this.membership = membership;
    }

    public String nodeId() {
        return membership.node();
    }

    /** Returns the address of each manager that this node knows, as {@code HOST:PORT}, by node ID. */
    public Map<String, String> managers() {
        var addresses = new TreeMap<String, String>();
        for (String id :
                membership.assignments().map(each -> each.view().managers()).orElse(List.of())) {
            membership
                    .find(id)
                    .ifPresent(at -> addresses.put(id, new HostPort(at.getHostString(), at.getPort()).toString()));
        }
        return Collections.unmodifiableMap(addresses);
    }

    /** Returns the swarm's settings. Fails on a worker. */
    public ClusterSettings settings() throws IOException {
        return membership
                .requireManager()
                .read(state -> new Settings(
                        state.poolConfig(),
                        state.dataPathPort(),
                        state.certificateValidity(),
                        state.heartbeat(),
                        // An in-memory swarm has a placeholder instead of a certificate.
                        state.roots().stream()
                                .filter(root -> root.startsWith("-----BEGIN"))
                                .toList(),
                        state.roots().size() > 1 || !state.nextRoot().isEmpty(),
                        state.uncertified()));
    }
}
