package io.dunlin.swarm.manage;

import io.dunlin.node.OverlayNode;
import io.dunlin.node.PathStatus;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.Reachability;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What gossip tells a manager about a node.
 *
 * @param address an underlay address, never a stand-in address; empty if an outbound-only node is reached only through
 *     other members
 */
record NodeLocation(boolean isUp, boolean isOutboundOnly, Optional<IpAddress> address) {
    static final NodeLocation UNKNOWN = new NodeLocation(false, false, Optional.empty());

    /** Returns the locations of a node and of its peers. */
    static Map<String, NodeLocation> byName(OverlayNode node) {
        Map<String, InetSocketAddress> sources = sources(node);
        var all = new HashMap<String, NodeLocation>();
        for (PeerStatus peer : node.peers().all()) {
            IpAddress vtep = peer.path().vtep();
            all.put(
                    peer.name(),
                    new NodeLocation(
                            peer.state() != PeerStatus.State.FAILED,
                            node.peers().isOutboundOnly(peer.name()),
                            StandInAddress.is(vtep.high())
                                    ? Optional.ofNullable(sources.get(peer.name()))
                                            .map(InetSocketAddress::getAddress)
                                            .map(IpAddress::of)
                                    : Optional.of(vtep)));
        }
        all.put(
                node.name(),
                new NodeLocation(true, false, Optional.ofNullable(node.config().dataPath())));
        return all;
    }

    /** Returns the addresses from which peers connect or send to this node. */
    private static Map<String, InetSocketAddress> sources(OverlayNode node) {
        var sources = new HashMap<String, InetSocketAddress>();
        for (PathStatus path : node.paths().all()) {
            if (path.kind() == PathStatus.Kind.PUNCHED && path.address() != null) {
                sources.put(path.peer(), path.address());
            }
        }
        for (Reachability.Link link : node.paths().reachability().links()) {
            sources.putIfAbsent(link.peer(), link.address());
        }
        return sources;
    }
}
