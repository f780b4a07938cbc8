package io.dunlin.node;

import io.dunlin.node.assembly.NodeAssembly;
import io.dunlin.node.managers.HealthTable;
import io.dunlin.node.managers.PeerListener;
import io.dunlin.node.managers.SignsOfLife;
import io.dunlin.node.nat.PeerStatuses;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.join.LargeCluster;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.HostTable;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/** A view of the other nodes in the cluster. Obtained from {@link OverlayNode#peers}. Thread-safe. */
public final class NodePeers {
    private final NodeAssembly node;
    private final NodeMembership membership;
    private final PeerStatuses peers;

    NodePeers(NodeAssembly node) {
        this.node = node;
        this.membership = node.membership;
        this.peers = node.peerStatuses;
    }

    /**
     * Reports the other nodes and their endpoints to a listener: first the current state, and then each change. The calls
     * are made on a new thread, and may begin before this method returns. Without gossip, there are no other nodes.
     *
     * @return a handle that ends the subscription, as closing the node also does. Closing it discards the queued events,
     *     neither waits for a call in progress nor interrupts it, and throws nothing
     * @throws RefusedException if the node is closed
     * @since 0.7.0
     */
    public Closeable subscribe(ClusterListener listener) {
        return node.subscribe(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Adds a listener of the swarm module. Applications cannot call this method.
     *
     * @return an action that removes the listener
     * @hidden
     */
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    public Runnable watch(PeerListener listener) {
        return membership.watch(Objects.requireNonNull(listener, "listener"));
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
     * {@link PeerPath#vtep()} is then a stand-in address. Returns false if the node is unknown.
     */
    public boolean isOutboundOnly(String name) {
        return peers.isOutboundOnly(name);
    }

    /**
     * Waits until the given node is known and alive.
     *
     * @return the node, or empty if the timeout elapsed
     * @throws IllegalStateException if gossip is not configured, so that no node could ever appear
     * @throws RefusedException if the node is closed before or during the wait
     * @throws InterruptedException if the thread is interrupted, and would have to wait
     */
    public Optional<PeerStatus> await(String name, Duration timeout) throws InterruptedException {
        Objects.requireNonNull(name, "name");
        return membership.await(() -> findAlive(name), timeout.isNegative() ? Duration.ZERO : timeout);
    }

    private Optional<PeerStatus> findAlive(String name) {
        synchronized (node.lock) {
            node.requireOpen();
            // Waiting threads run this after every change, and these two checks are much cheaper than find.
            return membership.isAlive(name) && node.peers.vtepOf(name) != null
                    ? find(name).filter(peer -> peer.state() == PeerStatus.State.ALIVE)
                    : Optional.empty();
        }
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

    /**
     * Makes closing the node the start of a restart, if it has workloads that outlive it. It then stays in the cluster, and their
     * connections to and from virtual IPs are kept.
     *
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag")
    public void expectRestart() {
        node.expectRestart();
    }

    /**
     * Returns the table of the nodes' problems, or empty without gossip. Applications cannot call this method.
     *
     * @hidden
     */
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    public Optional<HealthTable> healthTable() {
        return membership.member().map(HealthTable::new);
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
