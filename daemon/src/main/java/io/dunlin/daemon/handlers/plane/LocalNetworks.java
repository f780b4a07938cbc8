package io.dunlin.daemon.handlers.plane;

import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.node.reconcile.StateDiff;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.io.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The networks and endpoints in this node's desired state.
 *
 * @param joinPolicy decides which networks the node joins and leaves as endpoints are attached and detached
 */
public record LocalNetworks(NetworkReconciler reconciler, JoinPolicy joinPolicy) {
    /**
     * Returns {@code name}, or the name of the node's only network if {@code name} is null.
     *
     * @throws BadInput if {@code name} is null and the node does not have exactly one network
     */
    public String resolve(@Nullable String name) {
        if (name != null) {
            return name;
        }
        List<String> all = reconciler.wanted().networks().stream()
                .map(DesiredNetwork::name)
                .toList();
        if (all.size() != 1) {
            throw new BadInput(
                    all.isEmpty()
                            ? "the node is not attached to any network: create one with overlay-node network create"
                            : "the node is attached to several networks, choose one with --network: "
                                    + String.join(", ", all));
        }
        return all.getFirst();
    }

    /** Attaches an in-memory endpoint with sockets for one request. The caller must {@link #detach} it. */
    public void attachTemporary(String network, String name) throws IOException {
        EndpointSpec spec = EndpointSpec.named(name).sockets();
        add(network, new DesiredNetwork.Endpoint(Origin.COMMAND, spec));
    }

    /**
     * Attaches an endpoint, or lets it wait for a network namespace that does not exist yet.
     *
     * @throws BadInput if it cannot be attached now; it is then not in the desired state
     */
    public void attach(String network, DesiredNetwork.Endpoint endpoint) throws IOException {
        boolean wasMissing = isNamespaceMissing(endpoint);
        add(network, endpoint);
        String failure = "cannot attach endpoint \"" + endpoint.name() + "\": ";
        synchronized (reconciler) {
            DesiredNetwork joined = reconciler
                    .wanted()
                    .network(network)
                    .filter(each -> each.endpoints().contains(endpoint))
                    .orElseThrow(() -> new BadInput(failure + "another request has detached it"));
            String reason = waitsFor(joined.name(), endpoint.name());
            if (reason != null && !wasMissing && !isNamespaceMissing(endpoint)) {
                detach(network, endpoint.name());
                throw new BadInput(failure + reason);
            }
        }
    }

    private static boolean isNamespaceMissing(DesiredNetwork.Endpoint endpoint) {
        return endpoint.spec().place() instanceof EndpointSpec.Place.NamespacePath(var path) && Files.notExists(path);
    }

    /** Adds an endpoint to the desired state, and rolls the change back if attaching the endpoint fails permanently. */
    private void add(String network, DesiredNetwork.Endpoint endpoint) throws IOException {
        reconciler.applyCommand(
                desired -> joinPolicy.joinedNetwork(desired, network).attach(network, endpoint),
                desired -> joinPolicy.left(desired.detach(network, endpoint.name()), network));
    }

    /** Removes an endpoint from the desired state. */
    public void detach(String network, String name) {
        var _ = reconciler.change(desired -> joinPolicy.left(desired.detach(network, name), network));
    }

    /** Returns the endpoint with the given name, or empty if it is not attached at the moment. */
    public Optional<Endpoint> findAttached(String network, String name) {
        return attached(network).filter(each -> each.spec().name().equals(name)).findFirst();
    }

    /** See {@link NetworkReconciler#traffic}. */
    public Supplier<Traffic> traffic(String network, String endpoint) {
        return reconciler.traffic(network, endpoint);
    }

    /** Returns why an endpoint of the desired state is not attached, or null if it is. */
    public @Nullable String waitsFor(String network, String name) {
        return describeEndpoints(network, name).endpoints().getFirst().waitsFor();
    }

    /** Describes the network with the given name. If the name is null, describes all networks in creation order. */
    NetworksReply describe(@Nullable String name) {
        return new NetworksReply(desired(name)
                .flatMap(network -> reconciler.network(network.name()).stream()
                        .map(overlay -> NetworksReply.Network.of(
                                overlay, network, (int) containers(network).count())))
                .toList());
    }

    /**
     * Describes endpoints in order of creation.
     *
     * @param network the network whose endpoints to describe, or null for all networks
     * @param name the only endpoint to describe, or null for all
     */
    public EndpointsReply describeEndpoints(@Nullable String network, @Nullable String name) {
        return new EndpointsReply(desired(network)
                .flatMap(each -> Stream.concat(
                        each.endpoints().stream().map(endpoint -> describeEndpoint(each.name(), endpoint)),
                        containers(each)))
                .filter(endpoint -> name == null || endpoint.name().equalsIgnoreCase(name))
                .toList());
    }

    private EndpointsReply.Endpoint describeEndpoint(String network, DesiredNetwork.Endpoint desired) {
        var item = new StateDiff.ResourceId(StateDiff.Kind.ENDPOINT, network, desired.name());
        Optional<Endpoint> attached = findAttached(network, desired.name());
        return EndpointsReply.Endpoint.of(
                network,
                desired,
                attached.map(Endpoint::spec).orElse(desired.spec()),
                reconciler.pendingReason(item).orElse(null),
                attached.flatMap(Endpoint::deviceFault).orElse(null));
    }

    /**
     * Describes the endpoints that are attached but are not in the desired state, such as Docker container endpoints.
     * The node's internal endpoints, which have no network namespace, are omitted.
     */
    private Stream<EndpointsReply.Endpoint> containers(DesiredNetwork network) {
        Set<String> desired =
                network.endpoints().stream().map(DesiredNetwork.Endpoint::name).collect(Collectors.toSet());
        return attached(network.name())
                .filter(each -> !desired.contains(each.spec().name()))
                .filter(each -> each.spec().place() instanceof EndpointSpec.Place.NamespacePath
                        || each.spec().place() instanceof EndpointSpec.Place.NamespacePid)
                .map(each -> EndpointsReply.Endpoint.ofDocker(
                        network.name(), each.spec(), each.deviceFault().orElse(null)));
    }

    private Stream<Endpoint> attached(String network) {
        return reconciler.network(network).stream().flatMap(overlay -> overlay.endpoints().stream());
    }

    private Stream<DesiredNetwork> desired(@Nullable String name) {
        return reconciler.wanted().networks().stream()
                .filter(network -> name == null || network.name().equals(name));
    }
}
