package io.dunlin.cli.demo;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Draws the hosts, endpoints and links as ASCII art. */
record NetworkMap(Topology topology) {
    private static final int WIDTH = 15;

    String text() {
        var lines = List.of(
                row(w -> "[" + w.name() + "]"),
                row(w -> w.isOnNode() ? "| TUN" : "| vx0"),
                row(w -> w.isOnNode() ? "overlay-node" : "Linux VXLAN"),
                row(this::role),
                row(w -> w.host() + " " + w.vtep().replaceFirst(".*(?=\\.)", "")),
                row(_ -> "|"),
                row(_ -> "+").replaceAll("(?<=\\+)( +)(?=\\+)", "-".repeat(WIDTH - 1)) + "   switch, 192.168.39.0/24");
        return String.join("\n", lines)
                + "\n\n  network " + Topology.BACKEND + ", encrypted: " + names(topology.onNodes())
                + "\n  service " + Topology.SERVICE + ", load-balanced across " + names(topology.managers())
                + "\n  network " + Topology.OPEN + ", unencrypted: " + names(topology.workers()) + ", "
                + topology.kernel().name();
    }

    private String role(Topology.Workload workload) {
        if (!workload.isOnNode()) {
            return "no node";
        }
        return topology.managers().contains(workload) ? "manager" : "worker";
    }

    private static String names(List<Topology.Workload> workloads) {
        return workloads.stream().map(Topology.Workload::name).collect(Collectors.joining(", "));
    }

    private String row(Function<Topology.Workload, String> cell) {
        return topology.workloads().stream()
                .map(workload -> String.format("%-" + WIDTH + "s", cell.apply(workload)))
                .collect(Collectors.joining("", "  ", ""))
                .stripTrailing();
    }
}
