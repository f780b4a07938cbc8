package io.dunlin.node;

import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.RowKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A view of a network's endpoints on other nodes. Obtained from {@link OverlayNetwork#peers}. Thread-safe. */
public final class NetworkPeers {
    private final NodeContext node;
    private final OverlayNetwork network;

    NetworkPeers(NodeContext node, OverlayNetwork network) {
        this.node = node;
        this.network = network;
    }

    /**
     * Returns all endpoints learned through gossip, sorted by name. For statically configured endpoints, see
     * {@link OverlayNetwork#remotes}.
     */
    public List<PeerEndpoint> all() {
        return all(_ -> true);
    }

    private List<PeerEndpoint> all(Predicate<String> nameFilter) {
        synchronized (node.lock()) {
            return node.peers().endpoints(network.vni(), claim -> nameFilter.test(RowKey.name(claim.key()))).stream()
                    .map(NetworkPeers::endpoint)
                    .toList();
        }
    }

    /** Returns the number of endpoints. This is cheaper than {@link #all}. */
    public int count() {
        synchronized (node.lock()) {
            return node.peers().count(network.vni());
        }
    }

    /**
     * Returns the endpoint with the given name. If several nodes have an endpoint with that name, the node whose name
     * sorts first is chosen.
     */
    public Optional<PeerEndpoint> find(String name) {
        return all(name::equals).stream().findFirst();
    }

    /**
     * Waits until an endpoint with the given name appears on another node. The endpoint is routable by the time this
     * method returns it.
     *
     * @return the endpoint, or empty if the timeout elapsed
     * @throws IllegalStateException if gossip is not configured, in which case no endpoint can ever appear
     */
    public Optional<PeerEndpoint> await(String name, Duration timeout) throws InterruptedException {
        node.requireCluster();
        return node.await(() -> find(name), timeout);
    }

    private static PeerEndpoint endpoint(Claim claim) {
        return new PeerEndpoint(
                RowKey.name(claim.key()), claim.owner(), claim.endpoint().addresses(), claim.isRetained());
    }
}
