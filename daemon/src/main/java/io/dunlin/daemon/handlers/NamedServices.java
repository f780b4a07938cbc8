package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.reconcile.NetworkReconciler;
import java.util.List;

/** Finds what requests name: the networks of a node and their services. */
record NamedServices(OverlayNode node, NetworkReconciler kept) {
    ServicesReply all() {
        return new ServicesReply(node.networks().stream()
                .flatMap(network -> network.services().all().stream().map(status -> reply(network, status)))
                .toList());
    }

    private ServicesReply.Service reply(OverlayNetwork network, ServiceStatus status) {
        String name = network.spec().name();
        String service = status.spec().name();
        return ServicesReply.Service.of(
                name,
                status,
                new PortsHere(node).of(name, service, kept.wanted().published(name, service)));
    }

    /** The service {@code name} alone. */
    ServicesReply reply(OverlayNetwork network, String name) {
        return network.services()
                .status(name)
                .map(status -> new ServicesReply(List.of(reply(network, status))))
                .orElseThrow(() -> new BadInput("network \"" + network.spec().name() + "\" has no service \"" + name
                        + "\": overlay-node service ls shows those there are"));
    }

    /** The network that a request names, or the only one. */
    OverlayNetwork network(RequestFields request) {
        List<OverlayNetwork> all = node.networks();
        List<String> names = all.stream().map(network -> network.spec().name()).toList();
        String name = request.text("network");
        if (name == null) {
            if (all.size() == 1) {
                return all.getFirst();
            }
            throw new BadInput(
                    all.isEmpty()
                            ? "node " + node.name() + " is part of no network"
                            : "node " + node.name() + " is part of several networks, choose one with --network: "
                                    + String.join(", ", names));
        }
        int place = names.indexOf(name);
        if (place < 0) {
            throw new BadInput("node " + node.name() + " is not part of network \"" + name + "\": it is of " + names);
        }
        return all.get(place);
    }
}
