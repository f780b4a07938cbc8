package io.dunlin.node.reconcile;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OpenPort;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.RemoteEndpoint;
import io.dunlin.node.reconcile.loops.AttachedEndpoint;
import io.dunlin.node.reconcile.loops.EndpointReconciler;
import io.dunlin.node.reconcile.loops.PortReconciler;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.node.reconcile.loops.ResourceFactory;
import io.dunlin.node.reconcile.loops.ResourceReconciler;
import io.dunlin.node.reconcile.loops.ServiceReconciler;
import io.dunlin.node.runtime.Drainable;
import io.dunlin.vxlan.io.linux.LinuxException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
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
 * A network that the node has joined, together with the reconcilers for the network's resources. Only one thread at a
 * time may modify it.
 */
final class JoinedNetwork {
    private static final PrintableLog LOG = PrintableLog.of(JoinedNetwork.class);

    // Permission errors, which retrying cannot fix. The errno(3) values are the same on all architectures.
    private static final int EPERM = 1;
    private static final int EACCES = 13;

    /** The maximum number of static remote endpoints to log individually. A larger batch is summarized in one line. */
    private static final int MAX_LOGGED_REMOTES = 100;

    private final OverlayNetwork network;
    private final ReconcileLoop loop;
    private final Consumer<String> log;
    private final Map<StateDiff.ResourceId, ResourceReconciler> reconcilers = new ConcurrentHashMap<>();
    private final Map<StateDiff.ResourceId, RemoteEndpoint> remotes = new ConcurrentHashMap<>();

    private final Map<StateDiff.ResourceId, WantedOptions> endpointOptions = new HashMap<>();

    /** The aliases that have been applied, keyed by service name. */
    private final Map<String, List<String>> aliases = new HashMap<>();

    private final AppliedPolicies policies;
    private final FinalCounters counters;

    private boolean wasRetained;

    JoinedNetwork(OverlayNetwork network, ReconcileLoop loop, Consumer<String> log) {
        this.network = network;
        this.loop = loop;
        this.log = log;
        this.policies = new AppliedPolicies(network, log);
        this.counters = new FinalCounters(network, log);
    }

    /**
     * Adds the missing remote endpoints, and starts reconciling the missing local endpoints, services and published
     * ports.
     *
     * @param isNew selects the desired resources to consider
     * @return the progress of each resource that was started
     * @throws RejectedStateException if a remote endpoint is invalid or a policy is refused, in which case nothing is started
     */
    Map<StateDiff.ResourceId, ReconcileLoop.Progress> create(
            DesiredNetwork desired, Predicate<StateDiff.ResourceId> isNew) {
        Predicate<DesiredNetwork.Part> isMissing = part ->
                isNew.test(item(part)) && !reconcilers.containsKey(item(part)) && !remotes.containsKey(item(part));
        // Add remote endpoints before local ones, so that a workload's first packet can be forwarded.
        addRemotes(desired.remotes().stream().filter(isMissing).toList());
        applyAliases(desired.services());
        policies.apply(desired.services());
        var progress = new LinkedHashMap<StateDiff.ResourceId, ReconcileLoop.Progress>();
        List<DesiredNetwork.Endpoint> endpoints =
                desired.endpoints().stream().filter(isMissing).toList();
        endpoints.forEach(
                // reserve addresses now, so that a service cannot take them before the workload starts
                each -> network.reserve(each.spec()));
        // The reconcilers must not capture the desired network. Each would retain another version of all its services.
        Origin origin = desired.origin();
        for (var endpoint : endpoints) {
            var options = new WantedOptions(desired.options(endpoint));
            endpointOptions.put(item(endpoint), options);
            var reconciler = new EndpointReconciler(endpoint.spec(), () -> attach(endpoint, options), log);
            progress.put(item(endpoint), register(endpoint, reconciler, "endpoint "));
        }
        for (var service : desired.services()) {
            if (isMissing.test(service)) {
                var reconciler = new ServiceReconciler(service.name(), () -> createService(service, origin), log);
                progress.put(item(service), register(service, reconciler, "service "));
            }
        }
        for (var port : desired.ports()) {
            if (isMissing.test(port)) {
                var reconciler = new PortReconciler(port.name(), () -> open(port), log);
                progress.put(item(port), register(port, reconciler, "port "));
            }
        }
        return progress;
    }

    /** Replaces the egress rules of the selected endpoints, without attaching them again. */
    void updateEgress(DesiredNetwork desired, Set<StateDiff.ResourceId> selected) {
        for (DesiredNetwork.Endpoint endpoint : desired.endpoints()) {
            WantedOptions options = endpointOptions.get(item(endpoint));
            if (options != null && selected.contains(item(endpoint))) {
                options.replace(desired.options(endpoint));
            }
        }
    }

    private void applyAliases(List<DesiredNetwork.Service> services) {
        var desired = new HashMap<String, List<String>>();
        services.stream()
                .filter(service -> !service.aliases().isEmpty())
                .forEach(service -> desired.put(service.name(), service.aliases()));
        try {
            for (String service : List.copyOf(aliases.keySet())) {
                if (!desired.containsKey(service)) {
                    network.services().setAliases(service, List.of());
                    aliases.remove(service);
                }
            }
            desired.forEach((service, names) -> {
                if (!names.equals(aliases.get(service))) {
                    network.services().setAliases(service, names);
                    aliases.put(service, names);
                }
            });
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new RejectedStateException(String.valueOf(e.getMessage()), e);
        }
    }

    private StateDiff.ResourceId item(DesiredNetwork.Part part) {
        return StateDiff.ResourceId.of(network.spec().name(), part);
    }

    private ReconcileLoop.Progress register(DesiredNetwork.Part part, ResourceReconciler reconciler, String kind) {
        ReconcileLoop.Progress progress = loop.register(reconciler, kind + part.name());
        reconcilers.put(item(part), reconciler);
        return progress;
    }

    private void addRemotes(List<DesiredNetwork.Remote> desiredRemotes) {
        if (desiredRemotes.isEmpty()) {
            return;
        }
        try {
            network.remotes(desiredRemotes.stream()
                            .map(DesiredNetwork.Remote::spec)
                            .toList())
                    .forEach(known -> remotes.put(
                            new StateDiff.ResourceId(
                                    StateDiff.Kind.REMOTE,
                                    network.spec().name(),
                                    known.spec().name()),
                            known));
        } catch (IllegalArgumentException | IllegalStateException e) {
            String message = String.valueOf(e.getMessage());
            String place = desiredRemotes.stream()
                    .filter(each -> message.contains("endpoint \"" + each.name() + "\""))
                    .findFirst()
                    .map(DesiredNetwork.Remote::errorPrefix)
                    .orElse("");
            throw new RejectedStateException(place + message, e);
        }
        if (desiredRemotes.size() > MAX_LOGGED_REMOTES) {
            long vteps = desiredRemotes.stream()
                    .map(each -> each.spec().vtep())
                    .distinct()
                    .count();
            LOG.info(log, desiredRemotes.size() + " remote endpoints behind " + vteps + " VTEPs");
            return;
        }
        for (var remote : desiredRemotes) {
            LOG.info(
                    log,
                    "remote " + remote.name() + ": " + remote.spec().addresses() + " behind "
                            + remote.spec().vtep());
        }
    }

    private ResourceFactory.Handle attach(DesiredNetwork.Endpoint desired, WantedOptions options) throws IOException {
        try {
            Endpoint attached = network.attach(desired.spec(), options.get());
            options.onAttached(attached);
            assignServices(desired, attached);
            LOG.info(
                    log,
                    "endpoint " + desired.name() + ": " + attached.spec().addresses() + " on "
                            + desired.spec().device()
                            + describePlace(desired.spec().place()));
            return new AttachedEndpoint(
                    counters.counting(attached, attached::suspend),
                    counters.counting(attached, attached::close),
                    attached::lastingRefusal);
        } catch (IllegalArgumentException e) {
            throw new RejectedStateException(desired.errorPrefix() + e.getMessage(), e);
        } catch (LinuxException e) {
            if (e.errno() == EPERM || e.errno() == EACCES) {
                throw new RejectedStateException(desired.errorPrefix() + e.getMessage(), e);
            }
            network.reserve(desired.spec());
            throw e;
            // the address is in use or the pool is exhausted, which may be temporary
        } catch (IllegalStateException | IOException e) {
            network.reserve(desired.spec());
            throw new IOException(e.getMessage(), e);
        }
    }

    private void assignServices(DesiredNetwork.Endpoint desired, Endpoint attached) throws IOException {
        try {
            if (!desired.services().isEmpty()) {
                network.services().assign(desired.name(), desired.services());
            }
        } catch (RuntimeException e) {
            attached.suspend(); // The next attempt needs the name.
            throw e;
        }
    }

    private static String describePlace(EndpointSpec.Place place) {
        return switch (place) {
            case EndpointSpec.Place.NamespacePath(var path) -> " in " + path;
            case EndpointSpec.Place.NamespacePid(long pid) -> " in the namespace of process " + pid;
            case EndpointSpec.Place.OwnNamespace() -> "";
            case EndpointSpec.Place.InMemory _ -> " in memory";
        };
    }

    private ResourceFactory.Handle createService(DesiredNetwork.Service desired, Origin networkOrigin)
            throws IOException {
        try {
            // Reuse the service if a command has just created it. Services in the embedding application's networks are
            // not reused, because the reconciler must not close a service that the application created.
            var own = network.services().own(desired.name()).filter(_ -> !networkOrigin.equals(Origin.APPLICATION));
            var service = own.isPresent() ? own.get() : network.service(desired.spec());
            LOG.info(
                    log,
                    "service " + service.name() + ": "
                            + (service.vips().isEmpty()
                                    ? "no virtual IP"
                                    : service.vips().toString()));
            return service::close;
        } catch (IllegalArgumentException | IllegalStateException e) {
            var rejected = new RejectedStateException(desired.errorPrefix() + e.getMessage(), e);
            if (rejected.isUnavailable()) {
                throw new IOException(e.getMessage(), e);
            }
            throw rejected;
        }
    }

    private ResourceFactory.Handle open(DesiredNetwork.Port desired) throws IOException {
        DesiredNetwork.Publication spec = desired.spec();
        try {
            var opened = new OpenedPort(network.ports().open(spec.service(), spec.port()));
            LOG.info(
                    log,
                    "port " + desired.name() + " forwards to service " + spec.service() + " of network "
                            + network.spec().name());
            return opened;
        } catch (IllegalStateException e) { // the address pool is exhausted, which may be temporary
            throw new IOException(e.getMessage(), e);
        }
    }

    private record OpenedPort(OpenPort port) implements ResourceFactory.Handle {
        @Override
        public void close() throws IOException {
            port.close();
        }

        @Override
        public Optional<String> staleReason() {
            return port.error();
        }
    }

    /** See {@link NetworkReconciler#drainService}. Thread-safe. */
    boolean drain(String service) {
        var parts = new ArrayList<Drainable>();
        network.services().own(service).ifPresent(own -> parts.add(own.announcement()));
        for (OpenPort port : network.ports().all()) {
            if (port instanceof Drainable part && port.service().equalsIgnoreCase(service)) {
                parts.add(part);
            }
        }
        boolean hasConnections = false;
        for (Drainable part : parts) {
            try {
                hasConnections |= part.drain();
            } catch (IOException e) {
                LOG.warn(log, "a port of service " + service + " cannot be drained: " + e.getMessage());
            }
        }
        return hasConnections;
    }

    /** Records that a change has left the network in place only because it is in use. Returns true the first time. */
    boolean markRetained() {
        boolean isFirst = !wasRetained;
        wasRetained = true;
        return isFirst;
    }

    /** Returns the network's access policies, which {@link #create} applies and the caller commits or reverts. */
    AppliedPolicies policies() {
        return policies;
    }

    FinalCounters counters() {
        return counters;
    }

    OverlayNetwork network() {
        return network;
    }

    /**
     * Returns the reason why an endpoint, service or port is not ready, or empty if it is ready or unknown.
     * Thread-safe.
     */
    Optional<String> pendingReason(StateDiff.ResourceId item) {
        return Optional.ofNullable(reconcilers.get(item)).flatMap(ResourceReconciler::pendingReason);
    }

    /**
     * Removes the given resources from this network, and blocks until they are removed. Resources in other networks are
     * ignored.
     */
    void remove(Collection<StateDiff.ResourceId> items) {
        loop.unregister(
                items.stream().map(reconcilers::remove).filter(Objects::nonNull).toList());
        for (StateDiff.ResourceId item : items) {
            if (item.kind() == StateDiff.Kind.ENDPOINT
                    && item.network().equals(network.spec().name())) {
                network.unreserve(item.name());
                endpointOptions.remove(item);
                counters.onRemoved(item.name());
            }
            RemoteEndpoint remote = remotes.remove(item);
            if (remote != null) {
                remote.close();
                LOG.info(log, "remote " + item.name() + " is removed");
            }
        }
    }

    /**
     * Returns whether the network has local endpoints that are not in the desired state. The ingress endpoint used by
     * the desired published ports is not counted.
     */
    boolean hasUnknownEndpoints(DesiredNetwork desired) {
        Set<String> known =
                desired.endpoints().stream().map(DesiredNetwork.Endpoint::name).collect(Collectors.toSet());
        long others = network.endpoints().stream()
                .filter(each -> !known.contains(each.spec().name()))
                .count();
        boolean hasIngress =
                !desired.ports().isEmpty() && !network.ports().all().isEmpty();
        return others > (hasIngress ? 1 : 0);
    }

    /** Stops reconciling the network's endpoints, services and published ports, and removes them. */
    void removeAll() {
        loop.unregister(reconcilers.values());
    }

    /** Removes all resources and leaves the network. */
    void close() {
        removeAll();
        reconcilers.keySet().stream()
                .filter(item -> item.kind() == StateDiff.Kind.ENDPOINT)
                // release the endpoints' reservations, or the managers would keep their addresses allocated
                .forEach(endpoint -> network.unreserve(endpoint.name()));
        reconcilers.clear();
        try {
            network.close();
            LOG.info(log, "left network " + network.spec().name());
        } catch (IOException e) {
            LOG.warn(log, "network " + network.spec().name() + " was not fully cleaned up: " + e.getMessage());
        }
        counters.onNetworkClosed();
    }
}
