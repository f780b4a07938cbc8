package io.dunlin.node;

import io.dunlin.gossip.Member;
import io.dunlin.node.managers.PeerListener;
import io.dunlin.node.state.peers.AnnouncedPeer;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.HostTable;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.StandInAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** A view of the other nodes in the cluster. Obtained from {@link OverlayNode#peers}. Thread-safe. */
public final class NodePeers {
    private final NodeContext node;
    private final NodeCluster cluster;
    private final NodeTraversal traversal;

    NodePeers(NodeContext node, NodeCluster cluster) {
        this.node = node;
        this.cluster = cluster;
        this.traversal = cluster.traversal();
    }

    /**
     * Adds a listener of the swarm module. Applications cannot call this method.
     *
     * @return an action that removes the listener
     */
    @SuppressWarnings("exports")
    public Runnable watch(PeerListener listener) {
        return cluster.watchPeers(listener);
    }

    /**
     * Returns all known nodes that have not left the cluster, sorted by name. The list is empty if gossip is not
     * configured.
     */
    public List<PeerStatus> all() {
        Map<String, Member.State> states = states();
        Map<String, PeerPath> paths = node.prober().paths();
        synchronized (node.lock()) {
            return node.peers().nodes().stream()
                    .map(peer -> new PeerStatus(
                            peer.name(),
                            peer.hasFailed() ? PeerStatus.State.FAILED : state(states.get(peer.name())),
                            path(paths.get(peer.name()), peer),
                            peer.endpoints()))
                    .toList();
        }
    }

    /** Returns the node with the given name, if it is known. */
    public Optional<PeerStatus> find(String name) {
        return all().stream().filter(peer -> peer.name().equals(name)).findAny();
    }

    /**
     * Returns the data-path port of a node that has taken a {@linkplain PortPolicy free port}. Returns empty if the
     * node listens on the cluster's port, or is unknown.
     */
    public OptionalInt freePort(String name) {
        synchronized (node.lock()) {
            InetSocketAddress free = node.peers().vteps().freePortOf(name);
            return free == null ? OptionalInt.empty() : OptionalInt.of(free.getPort());
        }
    }

    /**
     * Returns the underlay addresses that the nodes of {@link #all} announce for their data path and for gossip, each with
     * the name of a node that has it. An outbound-only node announces none.
     */
    public Map<IpAddress, String> hostAddresses() {
        ClusterMember member = node.member();
        var names = new HashMap<IpAddress, String>();
        for (PeerStatus peer : all()) {
            names.put(peer.path().vtep(), peer.name());
            AnnouncedPeer announced;
            synchronized (node.lock()) {
                announced = node.peers().vteps().withPaths(peer.name());
            }
            if (announced != null) {
                announced.listens().forEach(each -> names.put(IpAddress.of(each.getAddress()), peer.name()));
            }
            if (member != null) {
                member.member(peer.name())
                        .ifPresent(each -> names.put(IpAddress.of(each.address().getAddress()), peer.name()));
            }
        }
        names.keySet().removeIf(address -> StandInAddress.is(address.high()));
        return Map.copyOf(names);
    }

    /**
     * Returns a new view of the further addresses that members announce for their hosts, or empty without gossip.
     * Applications cannot call this method.
     */
    @SuppressWarnings("exports")
    public Optional<HostTable> hostTable() {
        return Optional.ofNullable(node.member()).map(HostTable::new);
    }

    /**
     * Returns whether a node is outbound-only: it cannot be dialed, usually because it is behind NAT. Its
     * {@link PeerPath#vtep} is then a stand-in address. Returns false if the node is unknown.
     */
    public boolean isOutboundOnly(String name) {
        synchronized (node.lock()) {
            AnnouncedPeer peer = node.peers().vteps().withPaths(name);
            return peer != null && peer.paths().isOutboundOnly();
        }
    }

    /**
     * Waits until the given node is known and alive.
     *
     * @return the node, or empty if the timeout elapsed
     * @throws IllegalStateException if gossip is not configured, so that no node could ever appear
     */
    public Optional<PeerStatus> await(String name, Duration timeout) throws InterruptedException {
        node.requireCluster();
        return node.await(
                () -> isAlive(name)
                        ? find(name).filter(peer -> peer.state() == PeerStatus.State.ALIVE)
                        : Optional.empty(),
                timeout);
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
        ClusterMember member = node.member();
        return member == null ? Map.of() : member.synchronize();
    }

    /**
     * Returns whether the named node is alive. This is a much cheaper check than {@link #find}, which matters because
     * waiting threads run it under the lock after every change.
     */
    private boolean isAlive(String name) {
        ClusterMember member = node.member();
        return member != null && member.isAlive(name) && node.peers().vtepOf(name) != null;
    }

    /** Returns the path to a peer, with its underlay address, if it has one, in place of a stand-in address. */
    private PeerPath path(@Nullable PeerPath probed, GossipedPeers.KnownNode peer) {
        InetSocketAddress listener = node.peers().vteps().listenerOf(peer.name(), peer.vtep());
        AnnouncedPeer announced = node.peers().vteps().withPaths(peer.name());
        InetSocketAddress listens =
                announced == null || announced.isDirect() || announced.listens().isEmpty()
                        ? listener
                        : announced.listens().getFirst();
        PeerPath.State direct =
                probed != null && probed.vtep().equals(peer.vtep()) ? probed.state() : PeerPath.State.UNKNOWN;
        return new PeerPath(
                listens == null ? peer.vtep() : IpAddress.of(listens.getAddress()),
                traversal.state(peer.name(), direct),
                later(probed == null ? null : probed.lastContact(), traversal.lastContact(peer.name())));
    }

    private static @Nullable Instant later(@Nullable Instant one, @Nullable Instant other) {
        return one == null || other != null && other.isAfter(one) ? other : one;
    }

    private Map<String, Member.State> states() {
        ClusterMember member = node.member();
        return member == null ? Map.of() : member.states();
    }

    /**
     * Converts a gossip member state to a peer state.
     *
     * @param state the member's state, or null if gossip has already removed the member and is about to remove its
     *     announcements
     */
    private static PeerStatus.State state(Member.@Nullable State state) {
        return switch (state) {
            case ALIVE -> PeerStatus.State.ALIVE;
            case SUSPECT -> PeerStatus.State.SUSPECT;
            case DEAD, LEFT -> PeerStatus.State.FAILED;
            case null -> PeerStatus.State.FAILED;
        };
    }
}
