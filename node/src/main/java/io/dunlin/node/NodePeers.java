package io.dunlin.node;

import io.dunlin.node.assembly.NodeAssembly;
import io.dunlin.node.managers.PeerListener;
import io.dunlin.node.managers.SignsOfLife;
import io.dunlin.node.nat.PeerStatuses;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.join.LargeCluster;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.HostTable;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** A view of the other nodes in the cluster. Obtained from {@link OverlayNode#peers}. Thread-safe. */
public final class NodePeers {
    private final NodeMembership membership;
    private final PeerStatuses peers;

    NodePeers(NodeAssembly node) {
        this.membership = node.membership;
        this.peers = node.peerStatuses;
    }

    /**
     * Adds a listener of the swarm module. Applications cannot call this method.
     *
     * @return an action that removes the listener
     */
    @SuppressWarnings("exports")
    public Runnable watch(PeerListener listener) {
        return membership.watch(listener);
    }

    /**
     * Returns all known nodes that have not left the cluster, sorted by name. The list is empty if gossip is not
     * configured.
     */
    public List<PeerStatus> all() {
        return peers.all();
    }

    /** Returns the node with the given name, if it is known. */
    public Optional<PeerStatus> find(String name) {
        return peers.find(name);
    }

    /**
     * Returns the data-path port of a node that has taken a {@linkplain PortPolicy free port}. Returns empty if the
     * node listens on the cluster's port, or is unknown.
     */
    public OptionalInt freePort(String name) {
        return peers.freePort(name);
    }

    /**
     * Returns the underlay addresses that the nodes of {@link #all} announce for their data path and for gossip, each with
     * the name of a node that has it. An outbound-only node announces none.
     */
    public Map<IpAddress, String> hostAddresses() {
        return peers.hostAddresses();
    }

    /**
     * Returns a new view of the further addresses that members announce for their hosts, or empty without gossip.
     * Applications cannot call this method.
     */
    @SuppressWarnings("exports")
    public Optional<HostTable> hostTable() {
        return membership.member().map(HostTable::new);
    }

    /**
     * Returns whether a node is outbound-only: it cannot be dialed, usually because it is behind NAT. Its
     * {@link PeerPath#vtep} is then a stand-in address. Returns false if the node is unknown.
     */
    public boolean isOutboundOnly(String name) {
        return peers.isOutboundOnly(name);
    }

    /**
     * Waits until the given node is known and alive.
     *
     * @return the node, or empty if the timeout elapsed
     * @throws IllegalStateException if gossip is not configured, so that no node could ever appear
     */
    public Optional<PeerStatus> await(String name, Duration timeout) throws InterruptedException {
        return peers.await(name, timeout);
    }

    /**
     * Compares this node's view of the cluster with that of its live peers at once, instead of waiting for gossip.
     * Whatever either side lacks is transferred in the background. Repeat the call after attaching an endpoint, to learn
     * when the peers know it. In a large cluster, only the same 32 peers are asked. Blocks for about 100 ms if a peer
     * does not respond.
     *
     * @return for each peer that was asked, whether it knows the same nodes, endpoints and services as this node
     */
    public Map<String, Boolean> synchronize() throws InterruptedException {
        ClusterMember member = membership.member().orElse(null);
        return member == null ? Map.of() : member.synchronize();
    }

    /** Returns the failed nodes that may still be alive. Applications cannot call this method. */
    @SuppressWarnings("exports")
    public SignsOfLife signsOfLife() {
        return membership.signsOfLife();
    }

    /** Returns the view of a starting program, if the cluster is large. Applications cannot call this method. */
    @SuppressWarnings("exports")
    public Optional<LargeCluster> largeCluster() {
        return membership.member().flatMap(LargeCluster::of);
    }
}
