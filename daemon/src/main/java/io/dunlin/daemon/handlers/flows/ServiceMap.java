package io.dunlin.daemon.handlers.flows;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.reply.ServiceMapReply.Call;
import io.dunlin.daemon.api.reply.ServiceMapReply.Party;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.handlers.flows.ServiceCallers.Presence;
import io.dunlin.node.FlowReport;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.RecentFlow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sums up the flows between endpoints as calls between services. */
final class ServiceMap {
    private static final int MAX_CALLS = 2000;
    private static final String SERVICE = "service";

    /** The party for each network and lower-case name of a service. A service in several networks is one party. */
    private final Map<List<String>, Party> services = new HashMap<>();

    /** The party for each name of a removed service. Its networks are forgotten, so the name alone identifies it. */
    private final Map<String, Party> removed = new HashMap<>();

    /** The services that have a backend or a task. */
    private final Set<Party> running = new HashSet<>();

    private final View view;

    /**
     * What the node knows of its cluster.
     *
     * @param networks the networks whose services are all in {@code services}
     * @param endpoints the lower-case names of all endpoints of each network for which the node knows them
     * @param taskNodes the nodes of each service's current tasks, by service ID
     * @param taskHistory the same for its current and remembered tasks
     * @param withholding the nodes that report only some of their flows to this one
     */
    record View(
            List<ServicesReply.Service> services,
            Set<String> networks,
            Map<String, Set<String>> endpoints,
            Map<String, Set<String>> taskNodes,
            Map<String, Set<String>> taskHistory,
            Set<String> withholding,
            int nodes) {}

    private record Key(Party from, Party to, int protocol, int port) {}

    private ServiceMap(View view, List<RecentFlow> flows) {
        this.view = view;
        for (ServicesReply.Service service : view.services()) {
            String name = service.name().toLowerCase(Locale.ROOT);
            services.put(List.of(service.network(), name), partyOf(service));
            service.networks().forEach(network -> services.put(List.of(network.name(), name), partyOf(service)));
            if (!hosts(service, view.taskNodes()).isEmpty()) {
                running.add(partyOf(service));
            }
        }
        for (RecentFlow flow : flows) {
            Stream.concat(flow.caller().services().stream(), flow.target().services().stream())
                    .filter(name -> isRemoved(flow.network(), name))
                    .forEach(name -> removed.merge(
                            name,
                            new Party(flow.network(), SERVICE, name, true),
                            BinaryOperator.minBy(Comparator.comparing(Party::network))));
        }
    }

    static ServiceMapReply of(FlowReport report, View view, Instant now) {
        var map = new ServiceMap(view, report.flows());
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
                                        hosts(service, view.taskHistory()),
                                        byTarget.getOrDefault(partyOf(service), List.of()),
                                        map::presenceOfCaller)
                                .describe(
                                        isComplete,
                                        hosts(service, view.taskNodes()).stream()
                                                .filter(silent::contains)
                                                .toList(),
                                        now))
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
                .map(name -> isRemoved(network, name)
                        ? removed.get(name)
                        : services.getOrDefault(List.of(network, name), new Party(network, SERVICE, name, false)))
                .toList();
    }

    private boolean isRemoved(String network, String service) {
        return view.networks().contains(network) && !services.containsKey(List.of(network, service));
    }

    private Presence presenceOfCaller(RecentFlow flow) {
        RecentFlow.Party caller = flow.caller();
        Party party = parties(flow.network(), caller, "outside").getFirst();
        if (party.removed()) {
            return Presence.REMOVED;
        }
        Set<String> attached = view.endpoints().get(flow.network());
        boolean isDetached = attached != null
                && !caller.node().isEmpty()
                && !attached.contains(caller.endpoint().toLowerCase(Locale.ROOT));
        return isDetached && !running.contains(party) ? Presence.DETACHED : Presence.LIVE;
    }

    /** Sums up flows, which are ordered from the most recent. */
    private static Call call(Key key, List<RecentFlow> flows) {
        List<RecentFlow> known = flows.stream().filter(flow -> !isUnknown(flow)).toList();
        // A caller's count includes the earlier calls that the target's node has reported.
        Map<List<?>, Long> arrived = known.stream()
                .filter(flow -> flow.node().equals(flow.target().node()))
                .collect(Collectors.groupingBy(ServiceMap::endsOf, Collectors.summingLong(ServiceMap::attempts)));
        long total = known.stream().mapToLong(RecentFlow::count).sum();
        long unreported = 0;
        for (RecentFlow flow : flows) {
            if (isUnknown(flow)) {
                long attempts = Math.max(0, attempts(flow) - arrived.getOrDefault(endsOf(flow), 0L));
                unreported += attempts;
                total += Math.min(flow.count(), attempts);
            }
        }
        // The attempts at one backend belong to different calls, whose first backend may not have reported.
        total = Math.max(
                total, flows.stream().mapToLong(ServiceMap::attempts).max().orElseThrow());
        long passed = Math.min(total, attempts(known, ServiceCallers::hasSucceeded));
        long refused = Math.min(total - passed, attempts(known, ServiceMap::isRefused));
        long unknown = Math.min(total - passed - refused, unreported);
        long unanswered = total - passed - refused - unknown;
        // A backend that did not answer does not decide a call that another one has.
        RecentFlow latest = flows.stream()
                .filter(flow -> isUnknown(flow)
                        ? unknown > 0
                        : unanswered > 0 || ServiceCallers.hasSucceeded(flow) || isRefused(flow))
                .findFirst()
                .orElse(flows.getFirst());
        return new Call(
                key.from(),
                key.to(),
                FlowsReply.protocolOf(latest),
                key.port(),
                verdictOf(latest),
                isRefused(latest),
                passed,
                refused,
                unanswered,
                unknown,
                flows.getFirst().last().toString(),
                names(flows.stream().map(RecentFlow::network)),
                names(flows.stream()
                        .flatMap(flow -> Stream.of(
                                flow.node(), flow.caller().node(), flow.target().node()))));
    }

    private static String verdictOf(RecentFlow flow) {
        if (isUnknown(flow)) {
            return "unknown";
        }
        boolean hasVerdict = flow.verdict().isRefused() || ServiceCallers.hasSucceeded(flow);
        return hasVerdict ? flow.verdict().text() : "no-answer";
    }

    /**
     * Returns whether the node that decides on the calls has not reported them. An answer proves nothing, because it may
     * have been only to the first call. A static endpoint has no such node.
     */
    private static boolean isUnknown(RecentFlow flow) {
        return flow.verdict() == FlowVerdict.SENT && !flow.target().node().isEmpty();
    }

    private static List<?> endsOf(RecentFlow flow) {
        RecentFlow.Party from = flow.caller();
        RecentFlow.Party to = flow.target();
        return List.of(flow.network(), from.endpoint(), from.node(), to.endpoint(), to.node(), flow.port());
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
