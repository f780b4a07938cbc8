package io.dunlin.swarm.readiness;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.service.stored.PortCodec;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ports on which a service's tasks are expected to listen: the targets of its service ports and published ports.
 * They belong to the service rather than to a task's specification, so a change applies to running tasks.
 *
 * @param check the service's TCP or UDP health check
 * @param isHostOnly whether the service has host-mode ports and no others, so that a task on another node cannot take
 *     over a task's clients
 */
public record ServicePorts(Set<Integer> tcp, Set<Integer> udp, Optional<HealthCheck> check, boolean isHostOnly) {
    public static final ServicePorts NONE = new ServicePorts(Set.of(), Set.of(), Optional.empty(), false);

    /**
     * The ports of a task at one moment.
     *
     * @param isListening whether the task listens on at least one port, or needs to listen on none
     * @param closed the TCP ports on which it does not listen, in ascending order
     */
    public record Scan(boolean isListening, List<Integer> closed) {
        /** Returns the closed ports for a status message, such as {@code TCP port 80, 443}. */
        public String describeClosed() {
            return closed.stream().map(String::valueOf).collect(Collectors.joining(", ", "TCP port ", ""));
        }
    }

    /**
     * Reads a service's ports.
     *
     * @throws IllegalStateException if this version cannot read the service's settings
     */
    public static ServicePorts of(ServiceEntry service) {
        ServiceSpec spec = ServiceCodec.spec(service);
        return new ServicePorts(
                targets(service, spec, IpProtocol.TCP),
                targets(service, spec, IpProtocol.UDP),
                Optional.ofNullable(spec.health()),
                spec.ports().isEmpty()
                        && !service.ports().isEmpty()
                        && service.ports().stream().allMatch(port -> port.isHostMode()));
    }

    private static Set<Integer> targets(ServiceEntry service, ServiceSpec spec, int protocol) {
        Map<Integer, Integer> targets = spec.ports().stream()
                .filter(port -> port.protocol() == protocol)
                .collect(Collectors.toMap(ServicePort::port, ServicePort::target, (_, last) -> last));
        Stream<Integer> published = PortCodec.of(service).stream()
                .filter(port -> port.protocol() == protocol)
                .map(port -> targets.getOrDefault(port.target(), port.target()));
        return Stream.concat(targets.values().stream(), published).collect(Collectors.toUnmodifiableSet());
    }

    public Scan scan(RunningTask task) {
        if (task.listens(tcp)) {
            return new Scan(true, List.of());
        }
        List<Integer> closed = tcp.stream()
                .filter(port -> !task.listens(Set.of(port)))
                .sorted()
                .toList();
        return new Scan(closed.size() < tcp.size() || udp.stream().anyMatch(task::listensUdp), closed);
    }
}
