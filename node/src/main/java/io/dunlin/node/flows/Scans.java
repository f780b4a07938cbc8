package io.dunlin.node.flows;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the flows that only a port scan has caused. A scan shows as a row with {@link Flow#MANY_PORTS}. It also leaves
 * rows for the open ports, possibly on other backends and nodes, which are recognized by their time.
 */
final class Scans {
    /** A call that is at least this far from a scan is not part of it. */
    private static final Duration MARGIN = Duration.ofSeconds(1);

    private Scans() {}

    /** A caller, and one name of what it has scanned: a service, or an endpoint that has none. */
    private record Scan(String network, String caller, String callerNode, String target) {
        static List<Scan> of(Flow flow) {
            FlowParty to = flow.target();
            return (to.services().isEmpty() ? List.of(to.node() + "/" + to.endpoint()) : to.services())
                    .stream()
                            .map(name -> new Scan(
                                    flow.network(),
                                    flow.caller().endpoint(),
                                    flow.caller().node(),
                                    name))
                            .toList();
        }
    }

    private record Period(Instant start, Instant end) {
        Period union(Period other) {
            return new Period(start.isBefore(other.start) ? start : other.start, end.isAfter(other.end) ? end : other.end);
        }

        boolean covers(Flow flow) {
            return flow.first().isAfter(start.minus(MARGIN)) && flow.last().isBefore(end.plus(MARGIN));
        }
    }

    /** Returns the flows with those of scans marked, and the unanswered ports of each scanned target summed up. */
    static List<Flow> mark(List<Flow> flows) {
        var periods = new HashMap<Scan, Period>();
        for (Flow flow : flows) {
            if (flow.port() == Flow.MANY_PORTS) {
                Scan.of(flow).forEach(scan -> periods.merge(scan, new Period(flow.first(), flow.last()), Period::union));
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

    private static boolean isDuringScan(Flow flow, Map<Scan, Period> periods) {
        return !periods.isEmpty()
                && Scan.of(flow).stream().anyMatch(scan -> periods.get(scan) instanceof Period p && p.covers(flow));
    }

    private static List<?> sumKey(Flow flow) {
        return List.of(flow.node(), Scan.of(flow), flow.target().endpoint(), flow.protocol(), flow.verdict());
    }
}
