package io.dunlin.docker;

import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OpenPort;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Manages the services that have this host's containers as backends. A container gets one service for each Docker or
 * Compose network alias, up to a limit, and a dedicated service if it publishes ports. Thread-safe; changes are
 * serialized.
 */
final class ContainerServices {
    /**
     * The maximum number of services per container. This limit is imposed by
     * {@link io.dunlin.node.NetworkServices#assign}.
     */
    private static final int MAX_SERVICES = 9;

    /**
     * The maximum number of routing mesh ports per container. Each needs its own service, and one service is reserved
     * for the container's host-local ports.
     */
    private static final int MAX_MESH_PORTS = MAX_SERVICES - 1;

    /**
     * The name prefix for the service that holds a container's host-local ports. The full name is this prefix followed
     * by the container's address reservation name.
     */
    private static final String PORTS = "ports-of-";

    private final AliasServices names = new AliasServices();
    private final Map<String, Serving> serving = new HashMap<>(); // keyed by address reservation name; guarded by this

    private record Serving(OverlayNetwork network, List<String> services, Map<PortMapping, OpenPort> ports) {}

    /**
     * Reconciles a container's services and published ports with its network attachment.
     *
     * @param isMesh whether the network publishes ports on all hosts (routing mesh)
     * @param isAttached tests whether the container is still attached. The container can stop at any time, and services
     *     added after {@link #remove} would leak
     */
    synchronized void reconcile(
            OverlayNetwork network, Attachment container, boolean isMesh, BooleanSupplier isAttached)
            throws IOException {
        if (!isAttached.getAsBoolean()) {
            return;
        }
        String user = container.reservation();
        Serving before = serving.computeIfAbsent(user, _ -> new Serving(network, new ArrayList<>(), new HashMap<>()));
        List<PortMapping> localPorts = localPorts(container, isMesh);
        List<ServiceSpec> services = services(container, localPorts);
        List<String> serviceNames = services.stream().map(ServiceSpec::name).toList();
        // This precedes the creation of the services, which waits for virtual IPs and may fail. If the container has no
        // aliases or ports, leave its service assignment unchanged, because another component may manage it.
        if (!serviceNames.isEmpty() || !before.services().isEmpty()) {
            network.services().assign(container.name(), serviceNames);
        }
        if (container.isSetUp()) {
            network.services().confirm(container.name());
        }
        for (ServiceSpec service : services) {
            if (!before.services().contains(service.name())) {
                names.use(network, service, user);
                before.services().add(service.name());
            }
        }
        close(before, port -> !localPorts.contains(port));
        for (PortMapping port : localPorts) {
            if (!before.ports().containsKey(port)) {
                before.ports().put(port, open(network, PORTS + user, port));
            }
        }
        List<String> obsolete = before.services().stream()
                .filter(service -> !serviceNames.contains(service))
                .toList();
        names.release(network, obsolete, user);
        before.services().removeAll(obsolete);
    }

    private static List<PortMapping> localPorts(Attachment container, boolean isMesh) {
        return container.ports().stream()
                .filter(port -> !isMesh || !MeshPorts.isShared(port))
                .toList();
    }

    /**
     * Returns the services that should have the given container as a backend.
     *
     * @param localPorts the host-local ports, which forward only to this container
     */
    private static List<ServiceSpec> services(Attachment container, List<PortMapping> localPorts) {
        var services = new ArrayList<ServiceSpec>();
        if (!localPorts.isEmpty()) {
            services.add(ServiceSpec.named(PORTS + container.reservation()).dnsRoundRobin());
        }
        container.ports().stream()
                .filter(port -> !localPorts.contains(port))
                .map(MeshPorts::service)
                .forEach(services::add);
        int shared = container.ports().size() - localPorts.size();
        if (shared > MAX_MESH_PORTS) {
            throw new IllegalArgumentException(
                    "container " + container.name() + " publishes " + shared + " ports: the maximum is "
                            + MAX_MESH_PORTS + " in a network with --opt mesh; other networks have no limit");
        }
        aliases(container).stream().map(ServiceSpec::named).forEach(services::add);
        return services.size() > MAX_SERVICES ? services.subList(0, MAX_SERVICES) : services;
    }

    private static List<String> aliases(Attachment container) {
        return container.services().stream()
                .filter(LegalName::isLegal)
                .filter(name -> !name.equalsIgnoreCase(container.name()))
                .distinct()
                .toList();
    }

    /**
     * Attaches a running container with its stored aliases. If it were announced without them, the rules of other
     * services would not recognize it, and would reset its connections.
     */
    static Endpoint reattach(
            OverlayNetwork network, Attachment container, boolean isMesh, EndpointSpec place, EndpointOptions options)
            throws IOException {
        List<String> names = services(container, localPorts(container, isMesh)).stream()
                .map(ServiceSpec::name)
                .toList();
        // A task has no aliases, and the swarm declares its service. One service fewer can be declared than assigned.
        if (aliases(container).isEmpty() || names.size() == MAX_SERVICES) {
            return network.attach(place, options);
        }
        network.services().expect(container.name(), names);
        try {
            return network.attach(place, options);
        } finally {
            network.services().expect(container.name(), List.of());
        }
    }

    private static OpenPort open(OverlayNetwork network, String service, PortMapping port) throws IOException {
        try {
            return network.ports().open(service, port.onHost());
        } catch (IOException e) {
            throw new IOException("port " + port.published() + ": " + e.getMessage(), e);
        }
    }

    private static void close(Serving container, Predicate<PortMapping> shouldClose) throws IOException {
        for (PortMapping port : List.copyOf(container.ports().keySet())) {
            if (shouldClose.test(port)) {
                OpenPort open = container.ports().remove(port);
                if (open != null) {
                    open.close();
                }
            }
        }
    }

    /** Closes the ports and releases the services of a container that is stopping. */
    synchronized void remove(String reservation) throws IOException {
        Serving removed = serving.remove(reservation);
        if (removed != null) {
            try {
                close(removed, _ -> true);
            } finally {
                names.release(removed.network(), removed.services(), reservation);
            }
        }
    }
}
