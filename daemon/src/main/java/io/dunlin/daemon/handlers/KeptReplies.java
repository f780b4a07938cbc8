package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Difference;
import io.dunlin.node.reconcile.NetworkReconciler;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what requests about wanted networks and endpoints name, and describes it. */
public record KeptReplies(NetworkReconciler kept) {
    /**
     * Networks in the order in which they were asked for.
     *
     * @param name of the only one to show; null: all
     */
    public NetworksReply networks(@Nullable String name) {
        return new NetworksReply(wanted(name)
                .flatMap(network ->
                        kept.network(network.name()).stream().map(there -> NetworksReply.Network.of(there, network)))
                .toList());
    }

    /**
     * Endpoints in the order in which they were asked for.
     *
     * @param network whose to show; null: all
     * @param name of the only one to show; null: all
     */
    public EndpointsReply endpoints(@Nullable String network, @Nullable String name) {
        return new EndpointsReply(wanted(network)
                .flatMap(each -> Stream.concat(
                        each.endpoints().stream().map(endpoint -> endpoint(each.name(), endpoint)), containers(each)))
                .filter(endpoint -> name == null || endpoint.name().equalsIgnoreCase(name))
                .toList());
    }

    /** Endpoints that neither a file nor a command asked for, such as containers'. The node's own have no namespace, and are left out. */
    private Stream<EndpointsReply.Endpoint> containers(DesiredNetwork network) {
        Set<String> wanted =
                network.endpoints().stream().map(DesiredNetwork.Endpoint::name).collect(Collectors.toSet());
        return kept.network(network.name()).stream()
                .flatMap(there -> there.endpoints().stream())
                .map(Endpoint::spec)
                .filter(spec -> !wanted.contains(spec.name()))
                .filter(spec -> spec.place() instanceof EndpointSpec.Place.NamespacePath
                        || spec.place() instanceof EndpointSpec.Place.NamespacePid)
                .map(spec -> EndpointsReply.Endpoint.ofDocker(network.name(), spec));
    }

    private Stream<DesiredNetwork> wanted(@Nullable String name) {
        return kept.wanted().networks().stream()
                .filter(network -> name == null || network.name().equals(name));
    }

    private EndpointsReply.Endpoint endpoint(String network, DesiredNetwork.Endpoint wanted) {
        var item = new Difference.Item(Difference.Kind.ENDPOINT, network, wanted.name());
        EndpointSpec spec = kept.network(network).stream()
                .map(OverlayNetwork::endpoints)
                .flatMap(List::stream)
                .map(Endpoint::spec)
                .filter(attached -> attached.name().equals(wanted.name()))
                .findFirst()
                .orElse(wanted.spec());
        return EndpointsReply.Endpoint.of(
                network, wanted, spec, kept.waitsFor(item).orElse(null));
    }

    /** The network that a request names, or the only one. */
    public String network(RequestFields request) {
        String name = request.text("network");
        if (name != null) {
            return name;
        }
        List<String> all =
                kept.wanted().networks().stream().map(DesiredNetwork::name).toList();
        if (all.size() != 1) {
            throw new BadInput(
                    all.isEmpty()
                            ? "the node is part of no network: overlay-node network create makes one"
                            : "the node is part of several networks, choose one with --network: "
                                    + String.join(", ", all));
        }
        return all.getFirst();
    }
}
