package io.dunlin.daemon.handlers.flows;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.reply.ServiceMapReply.Call;
import io.dunlin.daemon.api.reply.ServiceMapReply.Party;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.node.FlowReport;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.RecentFlow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Sums up the flows between endpoints as calls between services. */
final class ServiceMap {
    private static final int MAX_CALLS = 2000;
    private static final String SERVICE = "service";

    /** The party for each network and lower-case name of a service. A service in several networks is one party. */
    private final Map<List<String>, Party> services = new HashMap<>();

    private final View view;

    /**
     * What the node knows of its cluster.
     *
     * @param networks the networks whose services are all in {@code services}
     * @param taskNodes the nodes of each service's tasks, by service ID
     * @param withholding the nodes that report only some of their flows to this one
     */
    record View(
            List<ServicesReply.Service> services,
            Set<String> networks,
            Map<String, Set<String>> taskNodes,
            Set<String> withholding,
            int nodes) {}

    private record Key(Party from, Party to, int protocol, int port) {}

    private ServiceMap(View view) {
        this.view = view;
        for (ServicesReply.Service service : view.services()) {
            String name = service.name().toLowerCase(Locale.ROOT);
            services.put(List.of(service.network(), name), partyOf(service));
            service.networks().forEach(network -> services.put(List.of(network.name(), name), partyOf(service)));
        }
    }

    static ServiceMapReply of(FlowReport report, View view, Instant now) {
        var map = new ServiceMap(view);
        var calls = new LinkedHashMap<Key, List<RecentFlow>>();
        var byTarget = new HashMap<Party, List<RecentFlow>>();
        for (RecentFlow flow : report.flows()) {
            Party from = map.parties(flow.network(), flow.caller(), "outside").getFirst();
            for (Party to : map.parties(flow.network(), flow.target(), "unknown")) {
                var key = new Key(from, to, flow.protocol(), flow.isScan() ? 0 : flow.port());
                calls.computeIfAbsent(key, _ -> new ArrayList<>()).add(flow);
                byTarget.computeIfAbsent(to, _ -> new ArrayList<>()).add(flow);
            }
        }
        var silent = new HashSet<>(report.missingNodes().keySet());
        silent.addAll(view.withholding());
        boolean isComplete = report.warnings().isEmpty();
        var warnings = new ArrayList<>(report.warnings());
        if (calls.size() > MAX_CALLS) {
            warnings.add("only the latest " + MAX_CALLS + " calls are listed, but the suggested rules cover all");
        }
        return new ServiceMapReply(
                view.services().stream()
                        .map(service -> new ServiceCallers(
                                        service,
                                        hosts(service, view.taskNodes()),
                                        byTarget.getOrDefault(partyOf(service), List.of()))
                                .describe(isComplete, silent, now))
                        .toList(),
                calls.entrySet().stream()
                        .limit(MAX_CALLS)
                        .map(each -> call(each.getKey(), each.getValue()))
                        .toList(),
                warnings,
                report.since().toString(),
                view.nodes());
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
        return new Party(service.network(), SERVICE, service.name(), false);
    }

    /** Returns all services of an endpoint, because the rules of each apply to all its ports. */
    private List<Party> parties(String network, RecentFlow.Party side, String nameless) {
        if (side.services().isEmpty()) {
            return List.of(
                    side.endpoint().isEmpty()
                            ? new Party(network, nameless, nameless, false)
                            : new Party(network, "endpoint", side.endpoint(), false));
        }
        return side.services().stream()
                .map(name -> services.getOrDefault(
                        List.of(network, name),
                        new Party(network, SERVICE, name, view.networks().contains(network))))
                .toList();
    }

    /** Sums up flows, which are ordered from the most recent. */
    private static Call call(Key key, List<RecentFlow> flows) {
        // The attempts at one backend belong to different calls, whose first backend may not have reported.
        long total = Math.max(
                flows.stream().mapToLong(RecentFlow::count).sum(),
                flows.stream().mapToLong(ServiceMap::attempts).max().orElseThrow());
        long passed = Math.min(total, attempts(flows, ServiceCallers::hasSucceeded));
        long refused = Math.min(total - passed, attempts(flows, ServiceMap::isRefused));
        long unanswered = total - passed - refused;
        // A backend that did not answer does not decide a call that another one has.
        RecentFlow latest = flows.stream()
                .filter(flow -> unanswered > 0 || ServiceCallers.hasSucceeded(flow) || isRefused(flow))
                .findFirst()
                .orElse(flows.getFirst());
        boolean hasVerdict = latest.verdict().isRefused() || ServiceCallers.hasSucceeded(latest);
        return new Call(
                key.from(),
                key.to(),
                FlowsReply.protocolOf(latest),
                key.port(),
                hasVerdict ? latest.verdict().text() : "no-answer",
                isRefused(latest),
                passed,
                refused,
                unanswered,
                flows.getFirst().last().toString(),
                names(flows.stream().map(RecentFlow::network)),
                names(flows.stream()
                        .flatMap(flow -> Stream.of(
                                flow.node(), flow.caller().node(), flow.target().node()))));
    }

    private static boolean isRefused(RecentFlow flow) {
        return flow.verdict().isRefused() && flow.verdict() != FlowVerdict.NO_BACKEND;
    }

    private static long attempts(List<RecentFlow> flows, Predicate<RecentFlow> filter) {
        return flows.stream().filter(filter).mapToLong(ServiceMap::attempts).sum();
    }

    private static long attempts(RecentFlow flow) {
        return flow.count() + flow.redispatched();
    }

    private static List<String> names(Stream<String> all) {
        return all.filter(name -> !name.isEmpty()).distinct().sorted().toList();
    }
}
