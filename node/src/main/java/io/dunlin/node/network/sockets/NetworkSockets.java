package io.dunlin.node.network.sockets;

import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.network.endpoints.EndpointGroups;
import io.dunlin.node.network.endpoints.IsolatedEndpoints;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.StaticRemotes;
import io.dunlin.node.network.services.ServiceCatalog;
import io.dunlin.tcp.sockets.internal.SocketHosts;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;

/** Starts the socket stacks of one network's endpoints. Thread-safe, and does not take the node's lock. */
public record NetworkSockets(
        SocketHosts hosts,
        NodeSockets node,
        NetworkState network,
        ServiceCatalog services,
        StaticRemotes remotes,
        IsolatedEndpoints isolated,
        FailureCauses causes,
        DialedNames dialed) {
    public SocketStack open(EndpointSpec spec, EndpointOptions options, MemoryDevice device, EndpointGroups groups) {
        var names = new EndpointNames(network, services, remotes, isolated, causes, spec.name());
        var routes = new EndpointRoutes(node, network, services, causes, dialed, options);
        SocketStack host = network.options().hasMulticast()
                ? hosts.open(spec.name(), device, spec.addresses(), names, routes, groups)
                : hosts.open(spec.name(), device, spec.addresses(), names, routes);
        node.open().add(network.vni(), spec.name(), host);
        return host;
    }
}
