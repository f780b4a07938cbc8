package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.request.NetworkRequests.CreateNetwork;
import io.dunlin.daemon.api.request.NetworkRequests.ListNetworks;
import io.dunlin.daemon.api.request.NetworkRequests.RemoveNetwork;
import io.dunlin.daemon.handlers.plane.ControlPlane;
import java.io.IOException;

/** Handles the control API requests for networks, in both swarm and standalone mode. */
record NetworkHandler(ControlPlane plane) {
    NetworksReply list(ListNetworks request) throws IOException {
        return plane.networks(request.network());
    }

    NetworksReply create(CreateNetwork request) throws IOException {
        return plane.createNetwork(request.network());
    }

    NetworksReply remove(RemoveNetwork request) throws IOException {
        return plane.removeNetwork(request.network(), request.force());
    }
}
