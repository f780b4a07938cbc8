package io.dunlin.node.reconcile;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.RemoteEndpoint;
import io.dunlin.node.upkeep.AttachedEndpoint;
import io.dunlin.node.upkeep.Attachment;
import io.dunlin.node.upkeep.Kept;
import io.dunlin.node.upkeep.KeptEndpoint;
import io.dunlin.node.upkeep.KeptPort;
import io.dunlin.node.upkeep.KeptService;
import io.dunlin.node.upkeep.Upkeep;
import io.dunlin.vxlan.io.linux.LinuxException;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A network that the node has joined, with the reconcilers of its resources. Only one thread at a time may change it.
 */
final class KeptNetwork {
    // Permission errors, which retrying cannot fix. The errno(3) values are the same on all architectures.
    private static final int EPERM = 1;
    private static final int EACCES = 13;

    /** The maximum number of remotes to log individually. */
    private static final int NAMED = 100;

    private final OverlayNetwork network;
    private final Upkeep upkeep;
    private final Consumer<String> lines;
    private final Map<Difference.Item, Kept> kept = new ConcurrentHashMap<>();
    private final Map<Difference.Item, RemoteEndpoint> remotes = new ConcurrentHashMap<>();

    KeptNetwork(OverlayNetwork network, Upkeep upkeep, Consumer<String> lines) {
        this.network = network;
        this.upkeep = upkeep;
        this.lines = lines;
    }

    /**
     * Adds the missing remotes, and starts reconciling the missing endpoints, services and ports.
     *
     * @param isNew selects the desired items to consider
     * @return the progress of each started item
     * @throws RejectedStateException if a remote is invalid, in which case nothing is started
     */
    Map<Difference.Item, Upkeep.Progress> putUp(DesiredNetwork wanted, Predicate<Difference.Item> isNew) {
        Predicate<DesiredNetwork.Part> isMissing =
                part -> isNew.test(item(part)) && !kept.containsKey(item(part)) && !remotes.containsKey(item(part));
        // first, so that a workload's first packet can be forwarded
        learn(wanted.remotes().stream().filter(isMissing).toList());
        var begun = new LinkedHashMap<Difference.Item, Upkeep.Progress>();
        List<DesiredNetwork.Endpoint> endpoints =
                wanted.endpoints().stream().filter(isMissing).toList();
        endpoints.forEach(
                // before a service can take the address; the workload may start much later
                each -> network.reserve(each.spec()));
        for (var endpoint : endpoints) {
            var one = new KeptEndpoint(endpoint.spec(), () -> attach(endpoint, wanted.options(endpoint)), lines);
            begun.put(item(endpoint), keep(endpoint, one, "endpoint "));
        }
        for (var service : wanted.services()) {
            if (isMissing.test(service)) {
                var one = new KeptService(service.name(), () -> offer(service, wanted.origin()), lines);
                begun.put(item(service), keep(service, one, "service "));
            }
        }
        for (var port : wanted.ports()) {
            if (isMissing.test(port)) {
                var one = new KeptPort(port.name(), () -> open(port), lines);
                begun.put(item(port), keep(port, one, "port "));
            }
        }
        return begun;
    }

    private Difference.Item item(DesiredNetwork.Part part) {
        return Difference.Item.of(network.spec().name(), part);
    }

    private Upkeep.Progress keep(DesiredNetwork.Part part, Kept one, String kind) {
        kept.put(item(part), one);
        return upkeep.keep(one, kind + part.name());
    }

    private void learn(List<DesiredNetwork.Remote> some) {
        if (some.isEmpty()) {
            return;
        }
        try {
            network.remotes(some.stream().map(DesiredNetwork.Remote::spec).toList())
                    .forEach(known -> remotes.put(
                            new Difference.Item(
                                    Difference.Kind.REMOTE,
                                    network.spec().name(),
                                    known.spec().name()),
                            known));
        } catch (IllegalArgumentException | IllegalStateException e) {
            String message = String.valueOf(e.getMessage());
            String place = some.stream()
                    .filter(each -> message.contains("endpoint \"" + each.name() + "\""))
                    .findFirst()
                    .map(DesiredNetwork.Remote::place)
                    .orElse("");
            throw new RejectedStateException(place + message, e);
        }
        if (some.size() > NAMED) {
            long vteps =
                    some.stream().map(each -> each.spec().vtep()).distinct().count();
            lines.accept(some.size() + " remotes behind " + vteps + " nodes");
            return;
        }
        for (var remote : some) {
            lines.accept("remote " + remote.name() + ": " + remote.spec().addresses() + " behind "
                    + remote.spec().vtep());
        }
    }

    private Attachment.Undo attach(DesiredNetwork.Endpoint described, EndpointOptions options) throws IOException {
        try {
            Endpoint attached = network.attach(described.spec(), options);
            lines.accept("endpoint " + described.name() + ": " + attached.spec().addresses() + " on "
                    + described.spec().device() + where(described.spec().place()));
            return new AttachedEndpoint(attached::suspend, attached::close, attached::refusal);
        } catch (IllegalArgumentException e) {
            throw new RejectedStateException(described.place() + e.getMessage(), e);
        } catch (LinuxException e) {
            if (e.errno() == EPERM || e.errno() == EACCES) {
                throw new RejectedStateException(described.place() + e.getMessage(), e);
            }
            network.reserve(described.spec());
            throw e;
            // the address is in use or the pool is exhausted, which may be temporary
        } catch (IllegalStateException | IOException e) {
            network.reserve(described.spec());
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String where(EndpointSpec.Place place) {
        return switch (place) {
            case EndpointSpec.Place.NamespacePath(var path) -> " in " + path;
            case EndpointSpec.Place.NamespacePid(long pid) -> " in the namespace of process " + pid;
            case EndpointSpec.Place.OwnNamespace() -> "";
            case EndpointSpec.Place.InMemory() -> " in memory";
        };
    }

    private Attachment.Undo offer(DesiredNetwork.Service described, Origin ofNetwork) throws IOException {
        try {
            // A command may have just created the service. A service that the application created must not be closed
            // here.
            var own = network.services().own(described.name()).filter(_ -> !ofNetwork.equals(Origin.APPLICATION));
            var made = own.isPresent() ? own.get() : network.service(described.spec());
            lines.accept("service " + made.name() + ": "
                    + (made.vips().isEmpty()
                            ? "without virtual IP"
                            : made.vips().toString()));
            return made::close;
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new RejectedStateException(described.place() + e.getMessage(), e);
        }
    }

    private Attachment.Undo open(DesiredNetwork.Port described) throws IOException {
        DesiredNetwork.Publication spec = described.spec();
        try {
            var opened = new OpenedPort(network.ports().open(spec.service(), spec.port()));
            lines.accept("port " + described.name() + " forwards to service " + spec.service() + " of network "
                    + network.spec().name());
            return opened;
        } catch (IllegalStateException e) { // the address pool is exhausted, which may be temporary
            throw new IOException(e.getMessage(), e);
        }
    }

    OverlayNetwork network() {
        return network;
    }

    /** Returns why an item is not up, or empty if it is up or unknown. Thread-safe. */
    Optional<String> waitsFor(Difference.Item item) {
        Kept one = kept.get(item);
        return one == null ? Optional.empty() : one.waitsFor();
    }

    /** Removes the given items that belong to this network, and blocks until they are removed. */
    void takeDown(Collection<Difference.Item> gone) {
        upkeep.drop(gone.stream().map(kept::remove).filter(Objects::nonNull).toList());
        for (Difference.Item item : gone) {
            if (item.kind() == Difference.Kind.ENDPOINT
                    && item.network().equals(network.spec().name())) {
                network.unreserve(item.name());
            }
            RemoteEndpoint remote = remotes.remove(item);
            if (remote != null) {
                remote.close();
                lines.accept("remote " + item.name() + " is removed");
            }
        }
    }

    /** Returns whether the network has endpoints other than the desired ones and the ingress endpoint of the desired ports. */
    boolean hasUnknownEndpoints(DesiredNetwork wanted) {
        Set<String> known =
                wanted.endpoints().stream().map(DesiredNetwork.Endpoint::name).collect(Collectors.toSet());
        long others = network.endpoints().stream()
                .filter(each -> !known.contains(each.spec().name()))
                .count();
        boolean hasIngress = !wanted.ports().isEmpty() && !network.ports().all().isEmpty();
        return others > (hasIngress ? 1 : 0);
    }

    /** Stops maintaining the endpoints, services and ports, and removes them. */
    void removeAll() {
        upkeep.drop(kept.values());
    }

    /** Removes all resources and leaves the network. */
    void close() {
        removeAll();
        kept.keySet().stream()
                .filter(item -> item.kind() == Difference.Kind.ENDPOINT)
                // otherwise the managers would keep the addresses allocated
                .forEach(endpoint -> network.unreserve(endpoint.name()));
        kept.clear();
        try {
            network.close();
            lines.accept("left network " + network.spec().name());
        } catch (IOException e) {
            lines.accept("network " + network.spec().name() + " was not fully cleaned up: " + e.getMessage());
        }
    }
}
