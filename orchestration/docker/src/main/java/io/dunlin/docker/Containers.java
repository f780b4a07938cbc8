package io.dunlin.docker;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.dns.ContainerDns;
import io.dunlin.docker.engine.DaemonUnreachableException;
import io.dunlin.docker.engine.Engine;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Tracks the containers that are attached to overlay networks. The Docker daemon moves, renames and configures the
 * containers' network interfaces. Docker does not pass all container details to drivers, so the rest are queried from
 * the Engine API after a container has started. Its aliases decide its access rules, so it accepts no connection until
 * then. Thread-safe.
 */
final class Containers {
    private static final PrintableLog LOG = PrintableLog.of(Containers.class);
    private static final int SHORT_ID = 8;
    private static final int MAX_NAME_LENGTH = 63;

    /** Docker's name for a container's first interface. */
    private static final String FIRST_DEVICE = "eth0";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final Supervisor supervisor;
    private final DockerState state;
    private final DockerNetworks networks;
    private final Engine engine;
    private final Consumer<String> log;
    private final ContainerServices services;
    private final ContainerDns dns;

    /** The attached endpoints, keyed by address reservation name. */
    private final Map<String, Endpoint> attached = new ConcurrentHashMap<>();

    /** The actions that clear the DNS setting of each attached endpoint, which would outlast it. */
    private final Map<String, Runnable> dnsResets = new ConcurrentHashMap<>();

    /** The containers whose aliases or ports could not be set up, keyed by address reservation name. */
    private final Map<String, IncompleteSetup> incomplete = new ConcurrentHashMap<>();

    private record IncompleteSetup(String message, Runnable again) {}

    Containers(
            Supervisor supervisor,
            DockerState state,
            DockerNetworks networks,
            Engine engine,
            ContainerDns dns,
            Consumer<String> log) {
        this.supervisor = supervisor;
        this.dns = dns;
        this.state = state;
        this.networks = networks;
        this.engine = engine;
        this.log = log;
        this.services = new ContainerServices();
    }

    /**
     * Attaches a container that is starting.
     *
     * @return the name of its interface, which is still in the node's network namespace
     */
    String attach(Attachment created, String sandbox) throws IOException {
        detach(created); // If Docker is retrying a Join call whose response was lost, undo the earlier call.
        OverlayNetwork overlay = networks.overlay(created.network());
        Map<String, Engine.Attached> known = endpointsUnlessStarting(created.network());
        String container = Optional.ofNullable(known.get(created.endpoint()))
                .map(Engine.Attached::name)
                .orElse("");
        Attachment joined = created.joined(nameInNetwork(container, created, known), sandbox, "")
                .isolated(overlay.isIsolated(container));
        String device = "dln" + shortId(created);
        register(
                joined,
                overlay,
                overlay.attach(
                        spec(joined), options(joined, overlay).interceptAllDns().looseDevice(device)));
        state.put(joined);
        state.save();
        dns.join(joined.reservation(), member(joined, overlay));
        supervisor.complete("docker-container-setup", () -> finishSetup(container, joined));
        return device;
    }

    /**
     * Records an attached endpoint. Outside an internal network, the container's DNS queries go where they are addressed. The
     * node still answers those for overlay names, which Docker forwards while the container's DNS proxy is not running.
     */
    private void register(Attachment joined, OverlayNetwork overlay, Endpoint endpoint) {
        overlay.useOwnDnsServers(joined.name(), !overlay.spec().isInternal());
        dnsResets.put(joined.reservation(), () -> overlay.useOwnDnsServers(joined.name(), false));
        attached.put(joined.reservation(), endpoint);
    }

    private Map<String, Engine.Attached> endpoints(String network) throws IOException {
        return engine.network(network).map(Engine.Network::attached).orElse(Map.of());
    }

    /**
     * Returns a network's endpoints, or none while the daemon is starting. The daemon starts the containers that have a
     * restart policy before it serves its API, so their names are not available until they have been attached.
     */
    private Map<String, Engine.Attached> endpointsUnlessStarting(String network) throws IOException {
        try {
            return endpoints(network);
        } catch (DaemonUnreachableException e) {
            // A daemon that answers is only busy. It may be starting a task, whose isolation depends on its name.
            if (engine.isServing()) {
                throw e;
            }
            return Map.of();
        }
    }

    private static ContainerDns.Member member(Attachment joined, OverlayNetwork overlay) {
        return new ContainerDns.Member(joined.name(), joined.sandbox(), joined.network(), overlay, joined.services());
    }

    /**
     * Returns the container's name in the overlay network. This is its Docker name if that is valid and unused, and a
     * derived name otherwise. A container that is renamed while running keeps its original name in the network.
     */
    private String nameInNetwork(String container, Attachment created, Map<String, Engine.Attached> known)
            throws IOException {
        if (!LegalName.isLegal(container)) {
            return uniqueName(container, created);
        }
        Optional<Attachment> sameName = state.find(each -> each.network().equals(created.network())
                && each.name().equals(container)
                && !each.reservation().equals(created.reservation()));
        if (sameName.isEmpty()) {
            return container;
        }
        if (known.containsKey(sameName.get().endpoint())) {
            String other = uniqueName(container, created);
            LOG.warn(
                    log,
                    "container " + container + " is named " + other
                            + " in its network: a renamed container keeps the original name until it is restarted");
            return other;
        }
        detach(sameName.get()); // Docker removed that container without notifying the driver
        state.put(sameName.get().left());
        return container;
    }

    /** Returns a valid name that includes the endpoint ID, and is therefore unique. */
    private static String uniqueName(String name, Attachment created) {
        String endpoint = shortId(created);
        String legal = name.substring(0, Math.min(MAX_NAME_LENGTH - 1 - SHORT_ID, name.length())) + "-" + endpoint;
        return LegalName.isLegal(legal) ? legal : "container-" + endpoint;
    }

    private static String shortId(Attachment created) {
        return created.endpoint()
                .substring(0, Math.min(SHORT_ID, created.endpoint().length()));
    }

    /**
     * Returns the endpoint specification for a container. The endpoint is placed in the network namespace that Docker
     * created for the container.
     */
    static EndpointSpec spec(Attachment joined) {
        EndpointSpec spec = EndpointSpec.named(joined.name()).namespace(joined.sandbox());
        for (IpAddress address : joined.addresses()) {
            spec = spec.address(address.toString());
        }
        return spec.device(joined.device().isEmpty() ? FIRST_DEVICE : joined.device());
    }

    private static EndpointOptions options(Attachment joined, OverlayNetwork overlay) {
        EndpointOptions options = EndpointOptions.DEFAULT
                .reservation(joined.reservation())
                .outlivingNode()
                .tap()
                .awaitingServices();
        options = joined.isIsolated() ? options.isolated() : options;
        return overlay.spec().isInternal()
                ? options
                : options.gatewayUnlessRouted().reachingHost();
    }

    /** Waits until a container has started, and then applies its aliases and records its interface name. */
    private void finishSetup(String container, Attachment joined) {
        try {
            String name = container.isEmpty() ? lookUpName(joined) : container;
            Engine.Container started = engine.container(name, START_TIMEOUT);
            var aliases = new ArrayList<>(started.aliases().getOrDefault(joined.network(), List.of()));
            if (container.isEmpty() && !aliases.contains(name)) {
                aliases.add(name); // The endpoint has a derived name, which cannot be changed.
            }
            Endpoint endpoint = attached.get(joined.reservation());
            if (endpoint == null) {
                return; // the container has already stopped
            }
            dns.started(joined.reservation(), started.pid(), aliases);
            String device = endpoint.interfaceName();
            state.change(
                    joined.reservation(),
                    current -> current.sandbox().equals(joined.sandbox())
                            ? current.withSetupComplete(device, aliases)
                            : current);
            state.save();
            updateServices(joined.reservation());
        } catch (IOException | RuntimeException e) {
            if (attached.containsKey(joined.reservation())) {
                recordIncomplete(joined, e, () -> finishSetup(container, joined));
            }
        }
    }

    private String lookUpName(Attachment joined) throws IOException {
        Engine.Attached listed = endpoints(joined.network()).get(joined.endpoint());
        if (listed == null) {
            throw new IOException("the Docker daemon does not list it in its network");
        }
        return listed.name();
    }

    private void recordIncomplete(Attachment joined, Exception failure, Runnable again) {
        var setup = new IncompleteSetup(
                "container " + joined.name() + " is missing aliases or ports, and may accept no connections: "
                        + failure.getMessage(),
                again);
        IncompleteSetup before = incomplete.put(joined.reservation(), setup);
        if (before == null || !before.message().equals(setup.message())) {
            LOG.warn(log, setup.message());
        }
    }

    /**
     * Retries incomplete container setups. A setup can fail when the Docker daemon does not respond, or when the node
     * responsible for address allocation is unreachable.
     */
    void retryIncomplete() {
        dns.retry();
        incomplete.forEach((reservation, setup) -> {
            if (attached.containsKey(reservation)) {
                setup.again().run();
            } else {
                incomplete.remove(reservation);
            }
        });
    }

    /** Returns one message for each unresolved problem with an attached container. */
    List<String> failures() {
        var failures = new ArrayList<>(dns.failures());
        incomplete.forEach((reservation, setup) -> {
            if (attached.containsKey(reservation)) {
                failures.add(setup.message());
            }
        });
        return List.copyOf(failures);
    }

    /**
     * Starts the container's DNS proxy if its network namespace already exists. Docker blocks until this driver call
     * returns, so the proxy starts before the container's process does.
     */
    void prepare(Attachment joined) {
        dns.prepare(joined.sandbox());
    }

    /** Registers a container as a backend of its alias services and published-port services. */
    private void updateServices(String reservation) throws IOException {
        Optional<Attachment> current = state.find(each -> each.reservation().equals(reservation));
        if (current.isPresent() && current.get().isJoined()) {
            services.reconcile(
                    networks.overlay(current.get().network()),
                    current.get(),
                    networks.require(current.get().network()).isMesh(),
                    () -> attached.containsKey(reservation));
        }
        incomplete.remove(reservation);
    }

    /**
     * Replaces the published ports of a container.
     *
     * @throws IOException if another program is using one of the ports
     */
    void publish(Attachment joined, List<PortMapping> ports) throws IOException {
        state.change(joined.reservation(), current -> current.ports(ports));
        state.save();
        updateServices(joined.reservation());
    }

    /** Detaches a container from its network. Does nothing if it is not attached. */
    void detach(Attachment attachment) throws IOException {
        Endpoint before = attached.remove(attachment.reservation());
        dns.leave(attachment.reservation());
        Optional.ofNullable(dnsResets.remove(attachment.reservation())).ifPresent(Runnable::run);
        if (before != null) {
            try {
                services.remove(attachment.reservation());
            } finally {
                before.close();
            }
        }
    }

    /**
     * Returns whether a container has lost its interface, for example because its network was recreated with different
     * settings.
     */
    boolean hasLostInterface(Attachment joined) {
        Endpoint endpoint = attached.get(joined.reservation());
        try {
            return endpoint != null && endpoint.interfaceName().isEmpty();
        } catch (IOException e) {
            return true;
        }
    }

    /**
     * Reattaches a container that kept running while its network was unavailable.
     *
     * @param place the endpoint specification from {@link #spec}. It may identify the network namespace by process ID
     */
    void reattach(Attachment joined, EndpointSpec place) throws IOException {
        OverlayNetwork overlay = networks.overlay(joined.network());
        EndpointOptions options = options(joined, overlay);
        // Answering anywhere adds a default route, which an internal network must not take from another that is
        // restored later.
        boolean leavesRoute = overlay.spec().isInternal() && hasExternalNetwork(joined.sandbox());
        options = leavesRoute ? options : options.interceptAllDns();
        boolean isMesh = networks.require(joined.network()).isMesh();
        register(joined, overlay, ContainerServices.reattach(overlay, joined, isMesh, place, options));
        dns.join(joined.reservation(), member(joined, overlay));
        if (!state.attachments().contains(joined)) { // Docker removed the container in the meantime
            detach(joined);
            if (state.find(each -> each.reservation().equals(joined.reservation()))
                    .isEmpty()) {
                overlay.releaseAddresses(joined.reservation());
            }
            return;
        }
        long pid = place.place() instanceof EndpointSpec.Place.NamespacePid process ? process.pid() : 0;
        dns.started(joined.reservation(), pid, joined.services());
        LOG.info(log, "container " + joined.name() + " is reattached: " + joined.addresses());
        if (!joined.isSetUp()) { // the node stopped before the container's setup was complete
            supervisor.complete("docker-container-setup", () -> finishSetup(joined.name(), joined));
            return;
        }
        retryServices(joined);
    }

    private boolean hasExternalNetwork(String sandbox) {
        return state.attachments().stream()
                .filter(each -> each.sandbox().equals(sandbox))
                .flatMap(each -> state.network(each.network()).stream())
                .anyMatch(network -> !network.isInternal());
    }

    private void retryServices(Attachment joined) {
        try {
            updateServices(joined.reservation());
        } catch (IOException | RuntimeException e) {
            recordIncomplete(joined, e, () -> retryServices(joined));
        }
    }
}
