package io.dunlin.node.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.Member;
import io.dunlin.gossip.Row;
import io.dunlin.node.nat.NodeTraversal;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.sockets.NodeSockets;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.LostPeers;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Adapts a node to {@link LostPeers}: exposes its members, endpoints and socket stacks. Thread-safe. */
public record NodeLostPeersAdapter(
        NodeEnvironment env,
        NodeLock lock,
        NodeMembership membership,
        @GuardedBy("lock") GossipedPeers peers,
        @GuardedBy("lock") KnownServices services,
        NodeNetworks networks,
        NodeSockets sockets,
        NodeTraversal traversal)
        implements LostPeers.Node {
    private static final PrintableLog LOG = PrintableLog.of(NodeLostPeersAdapter.class);

    @Override
    public Optional<Member> member(String name) {
        return membership.member().flatMap(self -> self.member(name));
    }

    @Override
    public long generation(String name) {
        return membership.member().stream()
                .flatMap(self -> self.nodes().stream())
                .filter(row -> row.owner().equals(name))
                .mapToLong(Row::generation)
                .findFirst()
                .orElse(0);
    }

    /** A refusal means nothing to an outbound-only node, because it may come from its own network's firewall. */
    @Override
    public boolean canDial(Member member) {
        return env.platform().hasRealAddresses()
                && !traversal.isOutboundOnly()
                && !StandInAddress.is(
                        IpAddress.of(member.address().getAddress()).high());
    }

    @Override
    public boolean isClaimed(Vni vni, IpAddress address) {
        synchronized (lock) {
            return peers.isClaimed(vni, address);
        }
    }

    @Override
    public boolean isLive(Vni vni, IpAddress address) {
        synchronized (lock) {
            return peers.isLive(vni, address);
        }
    }

    @Override
    public List<IpAddress> virtualIps(EndpointRecord endpoint) {
        return networks.find(endpoint.vni().value()).stream()
                .flatMap(network -> endpoint.services().stream().map(network.catalog()::status))
                .flatMap(Optional::stream)
                .flatMap(service -> service.spec().vips().stream())
                .toList();
    }

    @Override
    public Map<IpAddress, Long> connectedPeers(Vni vni) {
        return sockets.peers(endpoints(vni));
    }

    @Override
    public void probe(Vni vni, Set<IpAddress> addresses) {
        sockets.probe(endpoints(vni), addresses);
    }

    @Override
    public void reset(Vni vni, Set<IpAddress> addresses) {
        int count = sockets.reset(endpoints(vni), addresses);
        if (count > 0) {
            LOG.info(
                    "node {}: reset {} connection(s) to {}, whose process or endpoint has ended",
                    env.name(),
                    count,
                    addresses);
        }
    }

    @Override
    public boolean isSuspected(String owner, EndpointRecord endpoint) {
        synchronized (lock) {
            return services.suspected().contains(owner, endpoint);
        }
    }

    @Override
    public boolean hasFlows(String owner, EndpointRecord endpoint) {
        synchronized (lock) {
            return services.suspected().hasFlows(owner, endpoint);
        }
    }

    @Override
    public boolean isHeardSince(String owner, EndpointRecord endpoint, long sinceNanos) {
        synchronized (lock) {
            return services.suspected().isHeardSince(owner, endpoint, sinceNanos);
        }
    }

    @Override
    public void giveUp(String owner, EndpointRecord endpoint) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                services.suspected().giveUp(owner, endpoint);
            }
        }
    }

    @Override
    public void awaitRestart(String owner, EndpointRecord endpoint, long failedNanos) {
        synchronized (lock) {
            services.suspected().awaitRestart(owner, endpoint, failedNanos);
        }
    }

    private List<Attachment> endpoints(Vni vni) {
        return networks.find(vni.value())
                .map(network -> network.state().endpoints())
                .orElse(List.of());
    }
}
