package io.dunlin.node;

import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.state.NodeMembership;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A view of a network's endpoints on other nodes. Obtained from {@link OverlayNetwork#peers}. Thread-safe. */
public final class NetworkPeers {
    private final NodeMembership membership;
    private final NetworkState network;

    NetworkPeers(NodeMembership membership, NetworkState network) {
        this.membership = membership;
        this.network = network;
    }

    /**
     * Returns all endpoints learned through gossip, sorted by name. For statically configured endpoints, see
     * {@link OverlayNetwork#remotes}.
     */
    public List<PeerEndpoint> all() {
        return network.peerEndpoints(_ -> true);
    }

    /** Returns the number of endpoints. This is cheaper than {@link #all}. */
    public int count() {
        return network.peerEndpointCount();
    }

    /**
     * Returns the endpoint with the given name. If several nodes have an endpoint with that name, the oldest one on a
     * live node is chosen.
     */
    public Optional<PeerEndpoint> find(String name) {
        return network.peerEndpoints(name::equals).stream().findFirst();
    }

    /**
     * Waits until an endpoint with the given name appears on another node. The endpoint is routable by the time this
     * method returns it.
     *
     * @return the endpoint, or empty if the timeout elapsed
     * @throws IllegalStateException if gossip is not configured, in which case no endpoint can ever appear
     * @throws RefusedException if the network or its node is closed before or during the wait
     * @throws InterruptedException if the thread is interrupted, and would have to wait
     */
    public Optional<PeerEndpoint> await(String name, Duration timeout) throws InterruptedException {
        Objects.requireNonNull(name, "name");
        return membership.await(() -> findWhileOpen(name), timeout.isNegative() ? Duration.ZERO : timeout);
    }

    private Optional<PeerEndpoint> findWhileOpen(String name) {
        network.requireOpen();
        return find(name);
    }
}
