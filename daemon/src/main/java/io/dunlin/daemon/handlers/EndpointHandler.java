package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.request.EndpointRequests.AttachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.DetachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.ListEndpoints;
import io.dunlin.daemon.handlers.plane.LocalNetworks;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.vxlan.io.Traffic;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/** Handles the requests that list, attach and detach the node's endpoints. */
record EndpointHandler(LocalNetworks networks) {
    EndpointsReply list(ListEndpoints request) {
        return networks.describeEndpoints(request.network(), null);
    }

    EndpointsReply attach(AttachEndpoint request) throws IOException {
        DesiredNetwork.Endpoint endpoint = request.endpoint().toDesired();
        String network = networks.resolve(request.network());
        networks.attach(network, endpoint);
        return networks.describeEndpoints(network, endpoint.name());
    }

    EndpointsReply detach(DetachEndpoint request) {
        String network = networks.resolve(request.network());
        EndpointsReply before = networks.describeEndpoints(network, request.endpoint());
        Optional<Supplier<Traffic>> traffic =
                before.endpoints().stream().findFirst().map(each -> networks.traffic(network, each.name()));
        networks.detach(network, request.endpoint());
        return new EndpointsReply(before.endpoints(), traffic.map(Supplier::get).orElse(null));
    }
}
