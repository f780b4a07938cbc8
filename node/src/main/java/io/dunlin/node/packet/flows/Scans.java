package io.dunlin.node.packet.flows;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the flows that only a port scan has caused. A scan shows as a row with {@link Flow#MANY_PORTS}. It also leaves
 * rows for the open ports, possibly on other backends and nodes, which are recognized by their time.
 */
final class Scans {
    /** A call that is at least this far from a scan is not part of it. */
    private static final Duration MARGIN = Duration.ofSeconds(1);

    private Scans() {}

    /** The node that reports a scan, the caller, and one name of the target: a service, or an endpoint without one. */
    private record Scan(String reporter, String network, String caller, String callerNode, String target) {
        static List<Scan> of(String reporter, Flow flow) {
            FlowParty to = flow.target();
            return (to.services().isEmpty() ? List.of(to.node() + "/" + to.endpoint()) : to.services())
                    .stream()
                            .map(name -> new Scan(
                                    reporter,
                                    flow.network(),
                                    flow.caller().endpoint(),
                                    flow.caller().node(),
                                    name))
                            .toList();
        }
    }

    private record Period(Instant start, Instant end) {
        boolean covers(Flow flow) {
            return flow.first().isAfter(start) && flow.last().isBefore(end);
        }
    }

    /** Returns the flows with those of scans marked, and the unanswered ports of each scanned target summed up. */
    static List<Flow> mark(List<Flow> flows) {
        var periods = new HashMap<Scan, List<Period>>();
        for (Flow flow : flows) {
            if (flow.port() == Flow.MANY_PORTS) {
                var period = new Period(flow.first().minus(MARGIN), flow.last().plus(MARGIN));
                for (Scan scan : Scan.of(flow.node(), flow)) {
                    periods.computeIfAbsent(scan, _ -> new ArrayList<>()).add(period);
                }
            }
        }
        var marked = new ArrayList<Flow>();
        var sums = new HashMap<List<?>, Flow>();
        for (Flow flow : flows) {
            Flow each = isDuringScan(flow, periods) ? flow.asScan() : flow;
            if (each.port() == Flow.MANY_PORTS) {
                sums.merge(sumKey(each), each, Flow::plus);
            } else {
                marked.add(each);
            }
        }
        marked.addAll(sums.values());
        return marked;
    }

    /** Only the flow's own node and the caller's are believed, so that a third node cannot hide the flow. */
    private static boolean isDuringScan(Flow flow, Map<Scan, List<Period>> periods) {
        return !periods.isEmpty()
                && Stream.of(flow.node(), flow.caller().node())
                        .flatMap(reporter -> Scan.of(reporter, flow).stream())
                        .flatMap(scan -> periods.getOrDefault(scan, List.of()).stream())
                        .anyMatch(period -> period.covers(flow));
    }

    private static List<?> sumKey(Flow flow) {
        return List.of(Scan.of(flow.node(), flow), flow.target().endpoint(), flow.protocol(), flow.verdict());
    }
}
