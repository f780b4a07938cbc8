package io.dunlin.daemon.handlers.flows;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.reply.ServiceMapReply.Call;
import io.dunlin.daemon.api.reply.ServiceMapReply.Party;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.node.FlowReport;
import io.dunlin.node.RecentFlow;
import io.dunlin.vxlan.wire.IpProtocol;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Sums up the flows between endpoints as calls between services. */
final class ServiceMap {
    private static final int MAX_CALLS = 2000;
    private static final String SERVICE = "service";

    /** The party for each network and lower-case name of a service. A service in several networks is one party. */
    private final Map<List<String>, Party> services = new HashMap<>();

    private ServiceMap(List<ServicesReply.Service> known) {
        for (ServicesReply.Service service : known) {
            String name = service.name().toLowerCase(Locale.ROOT);
            services.put(List.of(service.network(), name), partyOf(service));
            service.networks().forEach(network -> services.put(List.of(network.name(), name), partyOf(service)));
        }
    }

    static ServiceMapReply of(
            FlowReport report,
            List<ServicesReply.Service> known,
            Map<String, Set<String>> taskNodes,
            int nodes,
            Instant now) {
        var map = new ServiceMap(known);
        var calls = new LinkedHashMap<List<?>, Call>();
        var byTarget = new HashMap<Party, List<RecentFlow>>();
        for (RecentFlow flow : report.flows()) {
            Party from = map.parties(flow.network(), flow.caller(), "outside").getFirst();
            for (Party to : map.parties(flow.network(), flow.target(), "unknown")) {
                Call call = call(from, to, flow);
                calls.merge(List.of(from, to, call.protocol(), call.port()), call, ServiceMap::plusEarlier);
                byTarget.computeIfAbsent(to, _ -> new ArrayList<>()).add(flow);
            }
        }
        boolean isComplete = report.warnings().isEmpty();
        var warnings = new ArrayList<>(report.warnings());
        if (calls.size() > MAX_CALLS) {
            warnings.add("only the latest " + MAX_CALLS + " calls are listed, but the suggested rules cover all");
        }
        return new ServiceMapReply(
                known.stream()
                        .map(service -> new ServiceCallers(
                                        service,
                                        hosts(service, taskNodes),
                                        byTarget.getOrDefault(partyOf(service), List.of()))
                                .describe(isComplete, report.missingNodes().keySet(), now))
                        .toList(),
                calls.values().stream().limit(MAX_CALLS).toList(),
                warnings,
                report.since().toString(),
                nodes);
    }

    /** A manager knows the backends only in the networks that it is attached to, but it knows all tasks. */
    private static Set<String> hosts(ServicesReply.Service service, Map<String, Set<String>> taskNodes) {
        var hosts = new HashSet<String>();
        service.backends().forEach(backend -> hosts.add(backend.node()));
        String id = service.id();
        if (id != null) {
            hosts.addAll(taskNodes.getOrDefault(id, Set.of()));
        }
        return hosts;
    }

    private static Party partyOf(ServicesReply.Service service) {
        return new Party(service.network(), SERVICE, service.name());
    }

    /** Returns all services of an endpoint, because the rules of each apply to all its ports. */
    private List<Party> parties(String network, RecentFlow.Party side, String nameless) {
        if (side.services().isEmpty()) {
            return List.of(
                    side.endpoint().isEmpty()
                            ? new Party(network, nameless, nameless)
                            : new Party(network, "endpoint", side.endpoint()));
        }
        return side.services().stream()
                .map(name -> services.getOrDefault(List.of(network, name), new Party(network, SERVICE, name)))
                .toList();
    }

    private static Call call(Party from, Party to, RecentFlow flow) {
        boolean isRefused = flow.verdict().isRefused();
        boolean isUnanswered = !isRefused && !flow.isAnswered() && flow.protocol() == IpProtocol.TCP;
        return new Call(
                from,
                to,
                FlowsReply.protocolOf(flow),
                flow.isScan() ? 0 : flow.port(),
                isUnanswered ? "no-answer" : flow.verdict().text(),
                isRefused,
                isRefused ? 0 : flow.count(),
                isRefused ? flow.count() : 0,
                flow.last().toString());
    }

    private static Call plusEarlier(Call latest, Call earlier) {
        return new Call(
                latest.from(),
                latest.to(),
                latest.protocol(),
                latest.port(),
                latest.verdict(),
                latest.refused(),
                latest.passedCalls() + earlier.passedCalls(),
                latest.refusedCalls() + earlier.refusedCalls(),
                latest.last());
    }
}
