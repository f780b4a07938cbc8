package io.dunlin.node.network;

import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.Reservations;
import io.dunlin.node.network.endpoints.StaticRemotes;
import io.dunlin.node.network.services.LocalBackends;
import io.dunlin.node.network.services.LocalServices;
import io.dunlin.node.network.services.ServiceCatalog;
import io.dunlin.node.network.services.ServicePolicies;
import io.dunlin.node.network.sockets.DialedNames;
import io.dunlin.node.runtime.FacadeSlot;

/** The parts of one network that the node is attached to. Each is thread-safe. */
public record AttachedNetwork(
        NetworkState state,
        LocalEndpoints endpoints,
        Reservations reservations,
        StaticRemotes remotes,
        ServiceCatalog catalog,
        LocalServices services,
        LocalBackends backends,
        ServicePolicies policies,
        PublishedPorts ports,
        DialedNames dialed,
        FacadeSlot facade) {}
