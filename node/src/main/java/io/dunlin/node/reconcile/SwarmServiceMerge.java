package io.dunlin.node.reconcile;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.NetworkSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges the swarm's services and published ports into the desired networks. They override services and ports with the
 * same name that were defined by the configuration file or by commands. The node joins every network that has a service
 * with published ports, even if it has no endpoint in that network.
 *
 * @param services the swarm's services, keyed by network name
 */
record SwarmServiceMerge(Map<String, List<OfferedService>> services) {

    List<DesiredNetwork> applyTo(List<DesiredNetwork> desired) {
        Set<String> taken = services.values().stream()
                .flatMap(List::stream)
                .flatMap(SwarmServiceMerge::ports)
                .map(DesiredNetwork.Port::name)
                .collect(Collectors.toSet());
        var all = new ArrayList<DesiredNetwork>();
        for (DesiredNetwork network : desired) {
            List<OfferedService> offered = offered(network.name());
            List<DesiredNetwork.Port> ports = network.ports().stream()
                    .filter(port -> !port.origin().equals(Origin.SWARM) && !taken.contains(port.name()))
                    .toList();
            DesiredNetwork merged = network.services(merged(offered, network.services()))
                    .ports(concat(offered.stream().flatMap(SwarmServiceMerge::ports), ports));
            boolean isForPorts =
                    network.origin().equals(Origin.SWARM) && merged.ports().isEmpty();
            if (!isForPorts) {
                all.add(merged);
            } else if (!network.endpoints().isEmpty()) {
                // the network has no published ports left, but is kept because it still has endpoints
                all.add(merged.origin(Origin.COMMAND));
            }
        }
        services.forEach((name, offered) -> {
            boolean exists = desired.stream().anyMatch(each -> each.name().equalsIgnoreCase(name));
            List<DesiredNetwork.Port> ports =
                    offered.stream().flatMap(SwarmServiceMerge::ports).toList();
            if (!exists && !ports.isEmpty()) {
                all.add(DesiredNetwork.empty(Origin.SWARM, NetworkSpec.named(name))
                        .services(merged(offered, List.of()))
                        .ports(ports));
            }
        });
        return all;
    }

    private List<OfferedService> offered(String network) {
        return services.entrySet().stream()
                .filter(each -> each.getKey().equalsIgnoreCase(network))
                .flatMap(each -> each.getValue().stream())
                .toList();
    }

    private static Stream<DesiredNetwork.Port> ports(OfferedService service) {
        return service.published().stream()
                .map(port ->
                        new DesiredNetwork.Port(Origin.SWARM, service.spec().name(), port));
    }

    private static List<DesiredNetwork.Service> merged(
            List<OfferedService> offered, List<DesiredNetwork.Service> before) {
        Set<String> names = offered.stream()
                .map(each -> each.spec().name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        return concat(
                offered.stream()
                        .map(each -> new DesiredNetwork.Service(
                                Origin.SWARM, each.spec(), each.aliases(), AccessPolicy.OPEN)),
                before.stream()
                        .filter(own -> !own.origin().equals(Origin.SWARM)
                                && !names.contains(own.name().toLowerCase(Locale.ROOT)))
                        .toList());
    }

    private static <T> List<T> concat(Stream<T> first, List<T> second) {
        return Stream.concat(first, second.stream()).toList();
    }
}
