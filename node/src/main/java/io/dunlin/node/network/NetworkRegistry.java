package io.dunlin.node.network;

import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.dns.NodeDns;
import io.dunlin.node.edge.gateway.NodeGateway;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.NodeMulticast;
import io.dunlin.node.packet.NodeRoutes;
import io.dunlin.node.packet.capture.Captures;
import io.dunlin.node.packet.flows.RecentFlows;
import io.dunlin.node.packet.path.ExternalClients;
import io.dunlin.node.state.identity.CallerFactory;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.wire.Vni;

/** Tells the node-wide components that a network has been opened or closed. Guarded by the node's lock. */
public record NetworkRegistry(
        Limits limits,
        GossipedPeers peers,
        Identities identities,
        KnownServices services,
        NodeDns names,
        NodeGateway gateway,
        ExternalClients clients,
        NodeMulticast multicast,
        NodeRoutes routes,
        Captures captures,
        RecentFlows recentFlows,
        CallerFactory callers) {
    /** Registers a network, and applies the endpoints and services that gossip has already delivered for it. */
    void opened(NetworkState network) {
        Vni vni = network.vni();
        limits.opened(vni.value(), network.name());
        peers.opened(vni, network.addresses());
        identities.opened(network.spec(), network.addresses(), callers);
        names.opened(vni, network.plan().gateways());
        gateway.opened(vni, network.spec().subnets());
        clients.opened(vni, network.spec().subnets());
        multicast.opened(network);
        routes.edit(network.plan()::writeRoutes);
        services.opened(vni, network.zone(), network.addresses());
    }

    void closed(NetworkState network) {
        Vni vni = network.vni();
        captures.closed(vni.value());
        limits.closed(vni.value());
        names.closed(vni);
        gateway.closed(vni);
        clients.closed(vni);
        multicast.directory().close(vni);
        services.closed(vni);
        identities.closed(vni);
        routes.publish(); // The pending changes must be written before the network is removed.
        routes.edit(peers.closed(vni));
        routes.edit(network.plan()::removeRoutes);
        recentFlows.forget(vni.value());
    }
}
