package io.dunlin.node.state.peers;

import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A peer that supports paths other than the direct one, as its node record describes it.
 *
 * @param vtep the address by which this node knows the peer
 * @param listens where the peer's data path listens, the advertised address first; empty if it is outbound-only
 * @param isDirect whether this node can send to the advertised address. If not, the VTEP is a stand-in address that
 *     only a path can reach
 * @param hasFailed whether gossip has declared the peer dead
 */
public record AnnouncedPeer(
        String name,
        IpAddress vtep,
        NodeRecord.Paths paths,
        List<InetSocketAddress> listens,
        boolean isDirect,
        boolean hasFailed) {
    public AnnouncedPeer {
        listens = List.copyOf(listens);
    }

    AnnouncedPeer failed() {
        return new AnnouncedPeer(name, vtep, paths, listens, isDirect, true);
    }
}
