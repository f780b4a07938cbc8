package io.dunlin.node.diagnosis.explain;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A service as this node's load balancer sees it, and the reasons for which that would refuse a flow. Lock-free. */
record ServiceState(Service service, Map<Backend, Readiness> readiness) {
    private static final String TASKS = "tasks.";
    private static final int MAX_LISTED_PORTS = 8;

    static Optional<ServiceState> at(NodeView node, int vni, IpAddress vip) {
        ServiceTable table = node.directory().table();
        return of(table, table.serviceAt(vni, vip.high(), vip.low()));
    }

    static Optional<ServiceState> named(NodeView node, int vni, String name) {
        ServiceTable table = node.directory().table();
        return of(table, table.service(vni, name));
    }

    /** Returns the service behind a DNS name such as {@code web}, {@code tasks.web} or {@code web.NETWORK}. */
    static Optional<ServiceState> behind(NodeView node, NetworkSpec network, String host) {
        int vni = Objects.requireNonNull(network.vni()).value();
        String name = host.toLowerCase(Locale.ROOT);
        String suffix = "." + network.name().toLowerCase(Locale.ROOT);
        return Stream.of(name, name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name)
                .flatMap(each -> Stream.of(each, each.startsWith(TASKS) ? each.substring(TASKS.length()) : each))
                .flatMap(each -> named(node, vni, each).stream())
                .findFirst();
    }

    private static Optional<ServiceState> of(ServiceTable table, @Nullable Service service) {
        return Optional.ofNullable(service)
                .map(found ->
                        new ServiceState(found, table.readiness(found.network().value(), found.name())));
    }

    String name() {
        return service.name();
    }

    /** Returns the backend port for a port of the virtual IP, or empty if the service does not offer that port. */
    Optional<Port> targetOf(Port port) {
        return service.ports().isEmpty()
                ? Optional.of(port)
                : service.ports().stream()
                        .filter(each -> each.protocol() == port.protocol() && each.port() == port.number())
                        .map(each -> port.withNumber(each.target()))
                        .findFirst();
    }

    String whyNotOffered(Port port) {
        return "service " + name() + " does not offer port " + port + ", only "
                + service.ports().stream()
                        .limit(MAX_LISTED_PORTS)
                        .map(each -> new Port(each.protocol(), each.port()).toString())
                        .collect(Collectors.joining(", "))
                + (service.ports().size() > MAX_LISTED_PORTS ? " and others" : "");
    }

    /** Returns the backends that get new flows to a backend port. */
    List<Backend> serving(Port port) {
        return service.backends().stream()
                .filter(backend -> backend.state() == Backend.State.HEALTHY)
                .filter(backend -> !port.isTcp() || !readinessOf(backend).isClosed(port.number()))
                .toList();
    }

    /** Returns whether a backend is healthy, or the last resort. */
    boolean mayServe(Backend backend) {
        return backend.state() == Backend.State.HEALTHY || readinessOf(backend).isLastResort();
    }

    /** Returns why no backend is {@linkplain #serving serving}. */
    String whyUnserved(Port port) {
        return whyUnhealthy().orElseGet(() -> "no backend of service " + name() + " listens on port " + port);
    }

    /** Returns why no backend is healthy, or empty if one is. */
    Optional<String> whyUnhealthy() {
        if (service.backends().stream().anyMatch(backend -> backend.state() == Backend.State.HEALTHY)) {
            return Optional.empty();
        }
        return Optional.of(
                "service " + name() + (service.backends().isEmpty() ? " has no backends" : " has no healthy backend"));
    }

    /** Returns whether a backend has failed, and is not merely starting. */
    boolean isUnhealthy(Backend backend) {
        return backend.state() == Backend.State.UNHEALTHY
                && !readinessOf(backend).isStarting();
    }

    /** Counts the backends by state, as in {@code 2 healthy, 1 starting}. */
    String countBackends() {
        Map<String, Long> counts = service.backends().stream()
                .collect(Collectors.groupingBy(this::stateOf, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }

    private String stateOf(Backend backend) {
        return readinessOf(backend).isStarting()
                ? "starting"
                : backend.state().name().toLowerCase(Locale.ROOT);
    }

    private Readiness readinessOf(Backend backend) {
        return readiness.getOrDefault(backend, Readiness.READY);
    }
}
