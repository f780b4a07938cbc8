package io.dunlin.node.nat;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.gossip.Member;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.nat.probes.PathProber;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.peers.AnnouncedPeer;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Describes the other nodes, by combining what gossip knows with the state of the paths to them. Thread-safe. */
public record PeerStatuses(
        NodeLock lock,
        NodeMembership membership,
        @GuardedBy("lock") GossipedPeers peers,
        PathProber prober,
        NodeTraversal traversal) {
    /** Returns all known nodes that have not left the cluster, sorted by name. */
    public List<PeerStatus> all() {
        Map<String, Member.State> states =
                membership.member().map(ClusterMember::states).orElse(Map.of());
        Map<String, PeerPath> paths = prober.paths();
        var all = new ArrayList<PeerStatus>();
        synchronized (lock) {
            for (GossipedPeers.KnownNode peer : peers.nodes()) {
                PeerStatus.State state = peer.hasFailed() ? PeerStatus.State.FAILED : state(states.get(peer.name()));
                all.add(new PeerStatus(peer.name(), state, path(paths.get(peer.name()), peer), peer.endpoints()));
            }
        }
        return all.stream().toList();
    }

    public Optional<PeerStatus> find(String name) {
        return all().stream().filter(peer -> peer.name().equals(name)).findAny();
    }

    public OptionalInt freePort(String name) {
        synchronized (lock) {
            InetSocketAddress free = peers.vteps().freePortOf(name);
            return free == null ? OptionalInt.empty() : OptionalInt.of(free.getPort());
        }
    }

    /** Returns whether a node announces that it has no UDP path, although it is not behind NAT. */
    public boolean isUdpBlocked(String name) {
        synchronized (lock) {
            AnnouncedPeer peer = peers.vteps().withPaths(name);
            return peer != null && peer.paths().isUdpBlocked();
        }
    }

    public Map<IpAddress, String> hostAddresses() {
        var names = new HashMap<IpAddress, String>();
        for (PeerStatus peer : all()) {
            names.put(peer.path().vtep(), peer.name());
            AnnouncedPeer announced;
            synchronized (lock) {
                announced = peers.vteps().withPaths(peer.name());
            }
            if (announced != null) {
                announced.listens().forEach(each -> names.put(IpAddress.of(each.getAddress()), peer.name()));
            }
            membership
                    .member()
                    .flatMap(self -> self.member(peer.name()))
                    .ifPresent(each -> names.put(IpAddress.of(each.address().getAddress()), peer.name()));
        }
        names.keySet().removeIf(address -> StandInAddress.is(address.high()));
        return Map.copyOf(names);
    }

    public boolean isOutboundOnly(String name) {
        synchronized (lock) {
            AnnouncedPeer peer = peers.vteps().withPaths(name);
            return peer != null && peer.paths().isOutboundOnly();
        }
    }

    public Optional<ClusterStats> stats() {
        return membership.member().map(ClusterMember::members).map(members -> {
            synchronized (lock) {
                return peers.stats(members);
            }
        });
    }

    /** Returns the path to a peer, with its underlay address, if it has one, in place of a stand-in address. */
    @GuardedBy("lock")
    private PeerPath path(@Nullable PeerPath probed, GossipedPeers.KnownNode peer) {
        InetSocketAddress listener = peers.vteps().listenerOf(peer.name(), peer.vtep());
        AnnouncedPeer announced = peers.vteps().withPaths(peer.name());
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
