package io.dunlin.metrics;

import io.dunlin.node.Problem;
import io.dunlin.node.managers.SwarmSummary;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Defines the metrics of a whole swarm, which only managers have. */
final class SwarmMeters {
    private static final List<String> SERVICE = List.of("network", "service");
    private static final List<String> AVAILABILITIES = List.of("active", "pause", "drain");

    private SwarmMeters() {}

    static List<Meter<NodeSnapshot>> all() {
        return List.of(
                gauge(
                        "quorum",
                        "1 if the managers have a quorum and a leader, as this manager sees it.",
                        List.of(),
                        (swarm, series) -> series.add(swarm.hasQuorum() ? 1 : 0)),
                gauge(
                        "leader",
                        "1 if this manager is the leader.",
                        List.of(),
                        (swarm, series) -> series.add(swarm.isLeader() ? 1 : 0)),
                gauge(
                        "managers",
                        "Managers, by whether they count toward the quorum.",
                        List.of("state"),
                        SwarmMeters::managers),
                gauge("nodes", "The nodes of the swarm.", List.of("state", "availability"), SwarmMeters::nodes),
                gauge(
                        "node_problems",
                        "The problems that other nodes report.",
                        List.of("member", "kind"),
                        SwarmMeters::problems),
                gauge(
                        "desired_replicas",
                        "The tasks that a service should have running. Jobs are left out.",
                        SERVICE,
                        (swarm, series) -> replicas(swarm, series, SwarmSummary.Service::desired)),
                gauge(
                        "running_replicas",
                        "The running tasks of a service. Jobs are left out.",
                        SERVICE,
                        (swarm, series) -> replicas(swarm, series, SwarmSummary.Service::running)),
                gauge(
                        "update",
                        "1 for the state of a service's latest update.",
                        List.of("network", "service", "state"),
                        SwarmMeters::updates),
                Meter.counter(
                        "dunlin_swarm_task_failures",
                        "",
                        "Failures of a service's tasks, which are then restarted if their policy allows it.",
                        SERVICE,
                        ofManager((swarm, series) -> swarm.services()
                                .forEach(each -> series.add(each.failures(), each.network(), each.name())))));
    }

    private static Meter<NodeSnapshot> gauge(
            String name, String help, List<String> labels, BiConsumer<SwarmSummary, Meter.Series> reader) {
        return Meter.gauge("dunlin_swarm_" + name, "", help, labels, ofManager(reader));
    }

    private static Meter.Reader<NodeSnapshot> ofManager(BiConsumer<SwarmSummary, Meter.Series> reader) {
        return (snapshot, series) -> snapshot.swarm().ifPresent(swarm -> reader.accept(swarm, series));
    }

    private static void managers(SwarmSummary swarm, Meter.Series series) {
        long all = swarm.nodes().stream().filter(SwarmSummary.Node::isManager).count();
        long reachable =
                swarm.nodes().stream().filter(SwarmSummary.Node::isReachable).count();
        series.add(reachable, "reachable");
        series.add(all - reachable, "unreachable");
    }

    private static void nodes(SwarmSummary swarm, Meter.Series series) {
        for (String availability : AVAILABILITIES) {
            List<SwarmSummary.Node> nodes = swarm.nodes().stream()
                    .filter(node -> node.availability().equals(availability))
                    .toList();
            long up = nodes.stream().filter(SwarmSummary.Node::isUp).count();
            series.add(up, "ready", availability);
            series.add(nodes.size() - up, "down", availability);
        }
    }

    private static void problems(SwarmSummary swarm, Meter.Series series) {
        for (SwarmSummary.Node node : swarm.nodes()) {
            node.problems().stream()
                    .collect(Collectors.groupingBy(Problem::kind, TreeMap::new, Collectors.counting()))
                    .forEach((kind, count) -> series.add(count.longValue(), node.name(), kind));
        }
    }

    private static void replicas(SwarmSummary swarm, Meter.Series series, ToLongFunction<SwarmSummary.Service> count) {
        swarm.services().stream()
                .filter(service -> !service.isJob())
                .forEach(service -> series.add(count.applyAsLong(service), service.network(), service.name()));
    }

    private static void updates(SwarmSummary swarm, Meter.Series series) {
        swarm.services().stream()
                .filter(service -> !service.update().isEmpty())
                .forEach(service -> series.add(1, service.network(), service.name(), service.update()));
    }
}
