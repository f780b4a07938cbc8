package io.dunlin.node;

import io.dunlin.gossip.Member;
import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.node.state.peers.LostPeers;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.StandInAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Adapts a node to {@link LostPeers}: exposes its members, endpoints and socket stacks. Thread-safe. */
final class NodeLostPeersAdapter implements LostPeers.Node {
    private static final PrintableLog LOG = PrintableLog.of(NodeLostPeersAdapter.class);

    private final NodeContext node;
    private final NodeNetworks networks;
    private final NodeTraversal traversal;

    NodeLostPeersAdapter(NodeContext node, NodeNetworks networks, NodeTraversal traversal) {
        this.node = node;
        this.networks = networks;
        this.traversal = traversal;
    }

    @Override
    public Optional<Member> member(String name) {
        return Optional.ofNullable(node.member()).flatMap(self -> self.member(name));
    }

    /** A refusal means nothing to an outbound-only node, because it may come from its own network's firewall. */
    @Override
    public boolean canDial(Member member) {
        return !traversal.isOutboundOnly()
                && !StandInAddress.is(
                        IpAddress.of(member.address().getAddress()).high());
    }

    @Override
    public boolean isClaimed(Vni vni, IpAddress address) {
        synchronized (node.lock()) {
            return node.peers().isClaimed(vni, address);
        }
    }

    @Override
    public boolean isLive(Vni vni, IpAddress address) {
        synchronized (node.lock()) {
            return node.peers().isLive(vni, address);
        }
    }

    @Override
    public List<IpAddress> virtualIps(EndpointRecord endpoint) {
        return network(endpoint.vni()).stream()
                .flatMap(network -> endpoint.services().stream().map(network.services()::status))
                .flatMap(Optional::stream)
                .flatMap(service -> service.spec().vips().stream())
                .toList();
    }

    @Override
    public Set<IpAddress> connectedPeers(Vni vni) {
        return networks.sockets().peers(endpoints(vni));
    }

    @Override
    public Set<InetSocketAddress> closedPorts(Set<InetSocketAddress> ports) throws IOException {
        return node.platform().closedPorts(ports, node.nanoClock());
    }

    @Override
    public void probe(Vni vni, Set<IpAddress> peers) {
        networks.sockets().probe(endpoints(vni), peers);
    }

    @Override
    public void reset(Vni vni, Set<IpAddress> peers) {
        int count = networks.sockets().reset(endpoints(vni), peers);
        if (count > 0) {
            LOG.info(
                    "node {}: reset {} connection(s) to {}, whose process or endpoint has ended",
                    node.name(),
                    count,
                    peers);
        }
    }

    private Optional<OverlayNetwork> network(Vni vni) {
        return networks.snapshot().stream()
                .filter(each -> each.vni().equals(vni))
                .findAny();
    }

    private List<Endpoint> endpoints(Vni vni) {
        return network(vni).map(OverlayNetwork::endpoints).orElse(List.of());
    }
}
