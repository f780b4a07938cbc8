package io.dunlin.daemon.desired;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.node.NetworkSpec;
import io.dunlin.swarm.overlay.OfferedService;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts the services of the node's swarm, and the ports that lead to them, into the networks that are wanted. What a file or a command has under such a name is passed over. The node takes
 * part in a network with published services also without an endpoint there.
 *
 * @param services by network
 */
record OfSwarm(Map<String, List<OfferedService>> services) {
    /** Stands where the place in the file does, for what the swarm has. */
    static final String PLACE = "of the swarm: ";

    List<NodePlan.Network> in(List<NodePlan.Network> wanted) {
        Set<String> taken = services.values().stream()
                .flatMap(List::stream)
                .flatMap(OfSwarm::ports)
                .map(NodePlan.Port::name)
                .collect(Collectors.toSet());
        var all = new ArrayList<NodePlan.Network>();
        for (NodePlan.Network network : wanted) {
            List<OfferedService> offered = offered(network.name());
            List<NodePlan.Port> ports = network.ports().stream()
                    .filter(port -> !port.place().equals(PLACE) && !taken.contains(port.name()))
                    .toList();
            NodePlan.Network now = network.services(merged(offered, network.services()))
                    .ports(joined(offered.stream().flatMap(OfSwarm::ports), ports));
            boolean isForPorts = network.place().equals(PLACE) && now.ports().isEmpty();
            if (!isForPorts) {
                all.add(now);
            } else if (!network.endpoints().isEmpty()) {
                all.add(now.place(DesiredState.BY_COMMAND)); // it stays for those
            }
        }
        services.forEach((name, offered) -> {
            boolean isThere = wanted.stream().anyMatch(each -> each.name().equalsIgnoreCase(name));
            List<NodePlan.Port> ports = offered.stream().flatMap(OfSwarm::ports).toList();
            if (!isThere && !ports.isEmpty()) {
                all.add(NodePlan.Network.empty(PLACE, NetworkSpec.named(name))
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

    private static Stream<NodePlan.Port> ports(OfferedService service) {
        return service.published().stream()
                .map(port -> new NodePlan.Port(PLACE, service.spec().name(), port));
    }

    private static List<NodePlan.Service> merged(List<OfferedService> offered, List<NodePlan.Service> before) {
        Function<String, String> folded = name -> name.toLowerCase(Locale.ROOT);
        Set<String> names =
                offered.stream().map(each -> folded.apply(each.spec().name())).collect(Collectors.toSet());
        return joined(
                offered.stream().map(each -> new NodePlan.Service(PLACE, each.spec())),
                before.stream()
                        .filter(own -> !own.place().equals(PLACE) && !names.contains(folded.apply(own.name())))
                        .toList());
    }

    private static <T> List<T> joined(Stream<T> first, List<T> second) {
        return Stream.concat(first, second.stream()).toList();
    }
}
