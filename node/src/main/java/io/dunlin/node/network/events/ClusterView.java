package io.dunlin.node.network.events;

import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.network.events.ClusterDiff.EndpointId;
import io.dunlin.node.network.events.ClusterDiff.EndpointState;
import io.dunlin.node.network.events.ClusterDiff.NodeState;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The other nodes and their endpoints, as last published to the listeners. Guarded by the node's lock.
 *
 * <p>A node's rows arrive in any order, and may be split between two batches. The node record therefore decides for all of
 * them: an endpoint counts only if it has that record's generation, and is held exactly while the node has failed.
 */
final class ClusterView {
    private final GossipedPeers peers;
    private final Map<String, Published> published = new TreeMap<>();
    private final Set<String> stale = new LinkedHashSet<>();
    private final List<Refusal> refusals = new ArrayList<>();
    private Map<Vni, String> networks = Map.of();

    /** The result of the latest update. Storing it needs memory, and must not fail once its difference is out. */
    private Map<String, Published> unstored = Map.of();

    private record Published(@Nullable NodeState node, Map<EndpointId, EndpointState> endpoints) {
        static final Published ABSENT = new Published(null, Map.of());
    }

    /** Creates an empty view, which follows {@code peers} until it is closed. */
    ClusterView(GossipedPeers peers) {
        this.peers = peers;
        peers.nodes().forEach(node -> stale.add(node.name()));
        peers.collectChangedNodes(stale);
    }

    /**
     * Brings the view up to date, and returns what has changed. Takes time proportional to the number of endpoints on the
     * nodes that have changed.
     *
     * @param attached the names of the networks that the local node is attached to
     */
    ClusterDiff update(Map<Vni, String> attached) {
        store();
        if (!attached.equals(networks)) {
            stale.addAll(published.keySet());
            networks = attached;
        }
        var diff = new ClusterDiff();
        var updated = new HashMap<String, Published>();
        for (String name : stale) {
            Published now = read(name);
            compare(name, published.getOrDefault(name, Published.ABSENT), now, diff);
            updated.put(name, now);
        }
        refusals.forEach(diff::putRefusal);
        unstored = updated;
        refusals.clear();
        stale.clear();
        return diff;
    }

    void onRefused(Refusal refusal) {
        refusals.add(refusal);
    }

    private void store() {
        unstored.forEach((name, now) -> published.compute(name, (_, _) -> now.node() == null ? null : now));
        unstored = Map.of();
    }

    /** Returns the difference between an empty cluster and this view. */
    ClusterDiff snapshot() {
        store();
        var diff = new ClusterDiff();
        published.forEach((name, now) -> compare(name, Published.ABSENT, now, diff));
        return diff;
    }

    private Published read(String name) {
        GossipedPeers.Run run = peers.runOf(name);
        if (run == null) {
            return Published.ABSENT;
        }
        var endpoints = new LinkedHashMap<EndpointId, EndpointState>();
        for (Claim claim : run.endpoints()) {
            String network = networks.get(claim.endpoint().vni());
            if (network != null && claim.generation() == run.generation()) {
                var endpoint = new PeerEndpoint(
                        RowKey.name(claim.key()), name, claim.endpoint().addresses(), run.hasFailed());
                endpoints.put(
                        new EndpointId(network, name, endpoint.name()), new EndpointState(run.generation(), endpoint));
            }
        }
        return new Published(new NodeState(run.generation(), run.hasFailed()), endpoints);
    }

    private static void compare(String name, Published before, Published now, ClusterDiff diff) {
        diff.putNode(name, before.node(), now.node());
        before.endpoints().forEach((id, state) -> {
            if (!now.endpoints().containsKey(id)) {
                diff.putEndpoint(id, state, null);
            }
        });
        now.endpoints()
                .forEach((id, state) -> diff.putEndpoint(id, before.endpoints().get(id), state));
    }

    void close() {
        peers.collectChangedNodes(null);
    }
}
