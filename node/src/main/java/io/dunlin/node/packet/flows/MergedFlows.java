package io.dunlin.node.packet.flows;

import io.dunlin.node.FlowReport;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.RecentFlow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The tables of one or more nodes as one report, in which each call appears once. */
public record MergedFlows(
        List<RecentFlow> flows, Map<String, String> missingNodes, List<String> warnings, Instant since)
        implements FlowReport {
    /** By how much the times of one call can differ between two tables, which are not copied at the same instant. */
    private static final Duration SKEW = Duration.ofSeconds(5);

    private static final int MAX_NAMED_NODES = 10;

    /**
     * Merges tables.
     *
     * @param tables at least one
     * @param missing the reason for each node that has not answered
     */
    public static FlowReport of(List<TableSnapshot> tables, Map<String, String> missing) {
        List<Flow> all = Scans.mark(
                tables.stream().flatMap(table -> table.flows().stream()).toList());
        return new MergedFlows(
                List.copyOf(withoutDuplicates(all)),
                Collections.unmodifiableMap(new TreeMap<>(missing)),
                warnings(tables, missing),
                tables.stream()
                        .map(TableSnapshot::since)
                        .max(Comparator.naturalOrder())
                        .orElseThrow());
    }

    /**
     * Removes the flows that a caller's node has sent, if the target's node reports them too. Those that remain have
     * been lost, or went to a node that is missing.
     */
    private static List<Flow> withoutDuplicates(List<Flow> flows) {
        var arrivals = new HashMap<List<?>, Instant>();
        for (Flow flow : flows) {
            if (flow.node().equals(flow.target().node())) {
                arrivals.merge(key(flow), flow.last(), (one, other) -> one.isAfter(other) ? one : other);
            }
        }
        return flows.stream()
                .filter(flow -> flow.verdict() != FlowVerdict.SENT
                        || arrivals.getOrDefault(key(flow), Instant.MIN)
                                .isBefore(flow.last().minus(SKEW)))
                .sorted(Comparator.comparing(Flow::last).reversed())
                .toList();
    }

    private static List<?> key(Flow flow) {
        FlowParty from = flow.caller();
        FlowParty to = flow.target();
        return List.of(
                flow.network(), from.endpoint(), from.node(), to.endpoint(), to.node(), flow.protocol(), flow.port());
    }

    private static List<String> warnings(List<TableSnapshot> tables, Map<String, String> missing) {
        var warnings = new ArrayList<String>();
        var byReason = new TreeMap<String, List<String>>();
        missing.forEach((node, reason) ->
                byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(node));
        byReason.forEach(
                (reason, nodes) -> warnings.add("the flows of " + describe(nodes) + " are missing: " + reason));
        for (Gap gap : Gap.values()) {
            List<String> nodes = tables.stream()
                    .filter(table -> table.gaps().contains(gap))
                    .map(TableSnapshot::node)
                    .toList();
            if (!nodes.isEmpty()) {
                warnings.add(gap.describe(describe(nodes)));
            }
        }
        return List.copyOf(warnings);
    }

    private static String describe(Collection<String> nodes) {
        List<String> named = nodes.stream().sorted().limit(MAX_NAMED_NODES).toList();
        return (nodes.size() == 1 ? "node " : "nodes ")
                + String.join(", ", named)
                + (nodes.size() > named.size() ? " and " + (nodes.size() - named.size()) + " more" : "");
    }
}
