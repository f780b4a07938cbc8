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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The other nodes and their endpoints, as last published to the listeners. Guarded by the node's lock.
 *
 * <p>A node's rows arrive in any order, and may be split between two batches. The node record therefore decides for all of
 * them: an endpoint counts only if it has that record's generation, and is held exactly while the node has failed.
 */
final class ClusterView implements GossipedPeers.ChangeWatcher {
    private final GossipedPeers peers;
    private final Map<String, Published> published = new TreeMap<>();
    private final Set<String> staleNodes = new HashSet<>();

    /** The nodes to read again, with the networks to read unless they are among the {@link #staleNodes}. */
    private final Map<String, Set<Vni>> stale = new LinkedHashMap<>();

    private final Set<Vni> staleNetworks = new HashSet<>();
    private final List<Refusal> refusals = new ArrayList<>();

    /** The result of the latest update. Storing it needs memory, and must not fail once its difference is out. */
    private Map<String, Published> unstored = Map.of();

    private record Published(@Nullable NodeState node, PMap<Vni, Map<EndpointId, EndpointState>> byNetwork) {
        static final Published ABSENT = new Published(null, HashTreePMap.empty());

        Map<EndpointId, EndpointState> in(Vni network) {
            return byNetwork.getOrDefault(network, Map.of());
        }
    }

    /** Creates an empty view, which follows {@code peers} until it is closed. */
    ClusterView(GossipedPeers peers) {
        this.peers = peers;
        peers.nodes().forEach(node -> nodeChanged(node.name()));
        peers.watchChanges(this);
    }

    @Override
    public void nodeChanged(String node) {
        staleNodes.add(node);
        stale.computeIfAbsent(node, _ -> new HashSet<>());
    }

    @Override
    public void endpointsChanged(String node, Vni network) {
        stale.computeIfAbsent(node, _ -> new HashSet<>()).add(network);
    }

    @Override
    public void networkChanged(Vni network) {
        staleNetworks.add(network);
    }

    /**
     * Brings the view up to date, and returns what has changed. Takes time proportional to the number of endpoints
     * that share a node and a network with a change.
     *
     * @param attached returns the name of a network, or null if the local node is not attached to it
     */
    ClusterDiff update(Function<Vni, @Nullable String> attached) {
        store();
        for (Vni network : staleNetworks) {
            published.keySet().forEach(node -> endpointsChanged(node, network));
        }
        var diff = new ClusterDiff();
        var updated = new HashMap<String, Published>();
        stale.forEach((name, networks) -> updated.put(name, read(name, networks, attached, diff)));
        refusals.forEach(diff::putRefusal);
        unstored = updated;
        refusals.clear();
        stale.clear();
        staleNodes.clear();
        staleNetworks.clear();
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
        published.forEach((name, now) -> {
            diff.putNode(name, null, now.node());
            now.byNetwork().values().forEach(endpoints -> compare(Map.of(), endpoints, diff));
        });
        return diff;
    }

    /** Reads a node's record and its endpoints in the given networks, and adds the changes to {@code diff}. */
    private Published read(String name, Set<Vni> changed, Function<Vni, @Nullable String> attached, ClusterDiff diff) {
        Published before = published.getOrDefault(name, Published.ABSENT);
        GossipedPeers.Run run = peers.runOf(name);
        NodeState node = run == null ? null : new NodeState(run.generation(), run.hasFailed());
        diff.putNode(name, before.node(), node);
        var networks = new HashSet<>(changed);
        if (staleNodes.contains(name)) {
            networks.addAll(before.byNetwork().keySet());
            networks.addAll(run == null ? Set.of() : run.networks());
        }
        PMap<Vni, Map<EndpointId, EndpointState>> byNetwork = before.byNetwork();
        for (Vni vni : networks) {
            String network = attached.apply(vni);
            Map<EndpointId, EndpointState> now =
                    run == null || network == null ? Map.of() : endpoints(name, run, vni, network);
            compare(before.in(vni), now, diff);
            byNetwork = now.isEmpty() ? byNetwork.minus(vni) : byNetwork.plus(vni, now);
        }
        return new Published(node, byNetwork);
    }

    private static Map<EndpointId, EndpointState> endpoints(
            String name, GossipedPeers.Run run, Vni vni, String network) {
        var endpoints = new LinkedHashMap<EndpointId, EndpointState>();
        for (Claim claim : run.endpoints().apply(vni)) {
            if (claim.generation() == run.generation()) {
                var endpoint = new PeerEndpoint(
                        RowKey.name(claim.key()), name, claim.endpoint().addresses(), run.hasFailed());
                endpoints.put(
                        new EndpointId(network, name, endpoint.name()), new EndpointState(run.generation(), endpoint));
            }
        }
        return endpoints;
    }

    private static void compare(
            Map<EndpointId, EndpointState> before, Map<EndpointId, EndpointState> now, ClusterDiff diff) {
        before.forEach((id, state) -> {
            if (!now.containsKey(id)) {
                diff.putEndpoint(id, state, null);
            }
        });
        now.forEach((id, state) -> diff.putEndpoint(id, before.get(id), state));
    }

    void close() {
        peers.watchChanges(null);
    }
}
