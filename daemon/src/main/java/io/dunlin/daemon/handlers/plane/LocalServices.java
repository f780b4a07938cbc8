package io.dunlin.daemon.handlers.plane;

import io.dunlin.daemon.api.reply.ServiceAccess;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.lb.Readiness;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.ServiceStatus.BackendStatus;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The services in this node's networks, as seen by the local load balancer. */
public record LocalServices(OverlayNode node, NetworkReconciler reconciler) {
    /**
     * Returns the network with the given name, or the node's only network if the name is null.
     *
     * @throws BadInput if there is no such network
     */
    public OverlayNetwork network(@Nullable String name) {
        List<OverlayNetwork> all = node.networks();
        List<String> names = all.stream().map(network -> network.spec().name()).toList();
        if (name == null) {
            if (all.size() == 1) {
                return all.getFirst();
            }
            throw new BadInput(
                    all.isEmpty()
                            ? "node " + node.name() + " is not attached to any network"
                            : "node " + node.name() + " is attached to several networks, choose one with --network: "
                                    + String.join(", ", names));
        }
        int index = names.indexOf(name);
        if (index < 0) {
            throw new BadInput("node " + node.name() + " is not attached to network \"" + name + "\" (attached: "
                    + (names.isEmpty() ? "none" : String.join(", ", names)) + ")");
        }
        return all.get(index);
    }

    public List<ServicesReply.Service> describeAll() {
        return node.networks().stream()
                .flatMap(network -> network.services().all().stream().map(status -> describe(network, status)))
                .toList();
    }

    /**
     * Describes one service.
     *
     * @throws BadInput if the network has no such service
     */
    public ServicesReply.Service describe(OverlayNetwork network, String name) {
        return describe(network, status(network, name));
    }

    ServiceStatus status(OverlayNetwork network, String name) {
        return network.services()
                .status(name)
                .orElseThrow(() -> new BadInput("network \"" + network.spec().name() + "\" has no service \"" + name
                        + "\": list the services with overlay-node service ls"));
    }

    private ServicesReply.Service describe(OverlayNetwork network, ServiceStatus status) {
        String networkName = network.spec().name();
        String service = status.spec().name();
        return ServicesReply.Service.of(
                networkName,
                status,
                withAssignedPorts(networkName, service, reconciler.wanted().published(networkName, service)),
                backends(network, service),
                access(service, network.policies().get(service), List.of(networkName)));
    }

    /** Describes a service's policy with this node's packet counts in the given networks, or returns null if it is open. */
    @Nullable
    ServiceAccess access(String service, AccessPolicy policy, List<String> networks) {
        if (policy.isOpen()) {
            return null;
        }
        long denied = 0;
        long audited = 0;
        for (OverlayNetwork network : node.networks()) {
            if (networks.stream().anyMatch(network.spec().name()::equalsIgnoreCase)) {
                denied += network.policies().denied(service);
                audited += network.policies().audited(service);
            }
        }
        return ServiceAccess.of(policy, denied, audited);
    }

    /** Describes a service's backends. This node knows their details only in the networks that it has joined. */
    Function<BackendStatus, ServicesReply.Backend> backends(String network, String service) {
        return node.networks().stream()
                .filter(each -> each.spec().name().equalsIgnoreCase(network))
                .map(each -> backends(each, service))
                .findFirst()
                .orElse(each -> ServicesReply.Backend.of(each, Readiness.READY, List.of()));
    }

    private static Function<BackendStatus, ServicesReply.Backend> backends(OverlayNetwork network, String service) {
        var readiness = network.services().readiness(service);
        var avoided = network.services().avoided(service);
        return each -> ServicesReply.Backend.of(each, readiness.apply(each), avoided.apply(each));
    }

    /**
     * Resolves dynamically assigned host ports. Each published port without a fixed host port is replaced by the host
     * ports that this node has assigned, one per backend.
     */
    List<PublishedPort> withAssignedPorts(String network, String service, List<PublishedPort> published) {
        return published.stream()
                .flatMap(port -> port.published() == 0 ? assigned(network, service, port) : Stream.of(port))
                .toList();
    }

    private Stream<PublishedPort> assigned(String network, String service, PublishedPort port) {
        List<PublishedPort> assigned = node.networks().stream()
                .filter(each -> each.spec().name().equalsIgnoreCase(network))
                .flatMap(each -> each.ports().all().stream())
                .filter(open ->
                        open.service().equalsIgnoreCase(service) && open.port().equals(port))
                .flatMap(open -> open.numbers().stream())
                .map(port::at)
                .toList();
        return assigned.isEmpty() ? Stream.of(port) : assigned.stream();
    }
}
