package io.dunlin.daemon.handlers.flows;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ServiceAccess;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.RecentFlow;
import io.dunlin.node.packet.policy.matching.RuleMatcher;
import io.dunlin.vxlan.wire.IpProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the calls to one service with its rules: whether it refuses its callers, and which rules would admit them.
 * Existing rules are only added to, because they may serve callers that have not been seen.
 */
final class ServiceCallers {
    /** How long a refusal counts against a service. An admitted call counts while its caller lives, because it may still be open. */
    private static final Duration RECENT = Duration.ofMinutes(5);

    private static final int MAX_NAMES = 10;
    private static final String OUTSIDE = "outside";

    /** The names of temporary endpoints. Their numbers are reused, so a rule would admit a later endpoint too. */
    private static final Pattern TEMPORARY = Pattern.compile("(exec|explain|forward)-\\d+");

    /** What has become of a caller since its call. */
    enum Presence {
        /** It still exists, or nothing says otherwise. */
        LIVE,
        /** Its endpoint is gone and its service, if any, runs nowhere. It may return, like a nightly job. */
        DETACHED,
        /** Its service has been removed. A rule for it would admit a later service of that name. */
        REMOVED
    }

    private final ServicesReply.Service service;
    private final Set<String> hosts;
    private final List<RecentFlow> flows;
    private final List<RecentFlow> ofRemovedCallers;
    private final Function<RecentFlow, Presence> presence;
    private final List<AccessRule> rules;
    private final RuleMatcher matcher;

    /** A caller that has every label that the rules name. */
    private final RuleMatcher.Source withAllLabels;

    private final String mode;

    /** Takes the nodes that run or have run the service's backends, and the flows to the service, most recent first. */
    ServiceCallers(
            ServicesReply.Service service,
            Set<String> hosts,
            List<RecentFlow> flows,
            Function<RecentFlow, Presence> presence) {
        ServiceAccess access = service.access();
        this.service = service;
        this.hosts = hosts;
        this.presence = presence;
        this.flows = flows.stream()
                .filter(flow -> presence.apply(flow) != Presence.REMOVED)
                .toList();
        this.ofRemovedCallers = flows.stream()
                .filter(flow -> presence.apply(flow) == Presence.REMOVED)
                .toList();
        this.rules = access == null
                ? List.of()
                : access.allowFrom().stream().map(AccessRule::parse).toList();
        this.matcher = new RuleMatcher(rules);
        this.withAllLabels = new RuleMatcher.Source(
                "",
                List.of(),
                rules.stream()
                        .filter(rule -> rule.kind() == AccessRule.Kind.LABEL)
                        .map(AccessRule::name)
                        .toList());
        this.mode = access == null ? "open" : access.mode();
    }

    /**
     * Returns the state of the service and the suggested command.
     *
     * @param isComplete whether the flows have no known gaps
     * @param silent the nodes of the service's current backends whose flows are missing
     */
    ServiceMapReply.Service describe(boolean isComplete, List<String> silent, Instant now) {
        var notes = new ArrayList<String>();
        note(notes, "Calls are unknown, because these nodes of its backends have not reported: ", silent.stream());
        if (!notes.isEmpty()) {
            return described(isRefusing(now) ? "refusing-some" : "incomplete", "", notes);
        }
        List<RecentFlow> calls = latest(flow -> isFromHost(flow) && needsRule(flow));
        List<RecentFlow> unadmitted = calls.stream()
                .filter(flow -> !isAdmitted(flow) && !isTemporary(flow))
                .toList();
        List<String> missing = unadmitted.stream()
                .flatMap(flow -> flow.rule().stream())
                .map(AccessRule::toString)
                .distinct()
                .sorted()
                .toList();
        String command = "";
        if (rules.size() + missing.size() > AccessPolicy.MAX_RULES) {
            notes.add("The calls seen need more than " + AccessPolicy.MAX_RULES + " rules: use labels or port ranges.");
        } else if (!missing.isEmpty() && LegalName.isLegal(service.name()) && LegalName.isLegal(service.network())) {
            // Legal names, and rules made of them, need no quoting in a shell.
            command = "overlay-node service update " + service.name() + " --network " + service.network()
                    + (rules.isEmpty() ? " --allow-from " : " --allow-from-add ") + String.join(",", missing);
            addCautions(notes, unadmitted, isComplete);
        }
        addOmissions(notes, calls, unadmitted);
        return described(state(now), command, notes);
    }

    private ServiceMapReply.Service described(String state, String command, List<String> notes) {
        return new ServiceMapReply.Service(
                service.network(),
                service.name(),
                rules.stream().map(AccessRule::toString).toList(),
                mode,
                state,
                command,
                notes);
    }

    private void addOmissions(List<String> notes, List<RecentFlow> calls, List<RecentFlow> unadmitted) {
        note(
                notes,
                "Left out, because rules do not trust their names: ",
                names(unadmitted, flow -> flow.rule().isEmpty()));
        note(notes, "Left out: the temporary endpoints ", names(calls, ServiceCallers::isTemporary));
        note(
                notes,
                "Left out: the removed services ",
                names(ofRemovedCallers, flow -> needsRule(flow) && !isAdmitted(flow)));
        note(notes, "Left out: the port scans of ", names(flows, RecentFlow::isScan));
        note(
                notes,
                "Left out, because they were answered only during a scan: ",
                flows.stream()
                        .filter(flow -> flow.isScan() && flow.isAnswered())
                        .map(ServiceCallers::callOf));
        Set<String> confirmed = calls.stream().map(ServiceCallers::callOf).collect(Collectors.toSet());
        note(
                notes,
                "Left out, because no node of a backend has reported them: ",
                latest(flow -> needsRule(flow) && !isAdmitted(flow)).stream()
                        .map(ServiceCallers::callOf)
                        .filter(call -> !confirmed.contains(call)));
        note(
                notes,
                "Assumed to match a label or subnet rule, although their calls may be older than the rule: ",
                names(calls, flow -> isAdmitted(flow) && !matches(flow)));
    }

    private void addCautions(List<String> notes, List<RecentFlow> unadmitted, boolean isComplete) {
        if (!rules.isEmpty()) {
            note(
                    notes,
                    "Check that these callers should have access: ",
                    names(unadmitted, flow -> flow.rule().isPresent()));
            return;
        }
        if (!isComplete) {
            notes.add("Calls may be missing, so these rules may refuse real callers: add --allow-mode audit at first.");
        }
        PublishedPorts published = service.endpoint();
        if (!published.format().isEmpty()
                && unadmitted.stream().noneMatch(flow -> nameOf(flow).equals(OUTSIDE))) {
            notes.add("No client of a published port has been seen, so these rules close the published ports.");
        }
    }

    private static void note(List<String> notes, String text, Stream<String> subjects) {
        List<String> names = subjects.distinct().sorted().toList();
        if (!names.isEmpty()) {
            notes.add(text
                    + String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES)))
                    + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more." : "."));
        }
    }

    private static Stream<String> names(List<RecentFlow> from, Predicate<RecentFlow> filter) {
        return from.stream().filter(filter).map(ServiceCallers::nameOf);
    }

    private static String callOf(RecentFlow flow) {
        return nameOf(flow) + ":" + flow.port() + "/" + FlowsReply.protocolOf(flow);
    }

    private static String nameOf(RecentFlow flow) {
        RecentFlow.Party caller = flow.caller();
        return caller.endpoint().isEmpty()
                ? OUTSIDE
                : caller.services().stream().findFirst().orElse(caller.endpoint());
    }

    private static boolean isTemporary(RecentFlow flow) {
        return flow.caller().services().isEmpty()
                && TEMPORARY.matcher(flow.caller().endpoint()).matches();
    }

    /** Returns the latest matching flow of each calling endpoint and port, without scans. */
    private List<RecentFlow> latest(Predicate<RecentFlow> filter) {
        var seen = new HashSet<Object>();
        Function<RecentFlow, Object> key = flow ->
                List.of(callOf(flow), flow.caller().endpoint(), flow.caller().node());
        return flows.stream()
                .filter(flow -> !flow.isScan() && filter.test(flow) && seen.add(key.apply(flow)))
                .toList();
    }

    /** Any member can invent flows, so only a backend's node is believed about the calls that it has received. */
    private boolean isFromHost(RecentFlow flow) {
        return hosts.contains(flow.node()) && flow.node().equals(flow.target().node());
    }

    /** If the service has no rules, a call was denied by those of another service, or by some that are gone. */
    private boolean needsRule(RecentFlow flow) {
        return flow.verdict() == FlowVerdict.DENIED ? !rules.isEmpty() : hasSucceeded(flow);
    }

    /** Some UDP protocols never answer, but a TCP port that does not is closed. */
    static boolean hasSucceeded(RecentFlow flow) {
        return !flow.verdict().isRefused() && (flow.isAnswered() || flow.protocol() != IpProtocol.TCP);
    }

    /** Returns whether one of the current rules matches the call, which may be older than the rules. */
    private boolean isAdmitted(RecentFlow flow) {
        boolean hasPassed = flow.verdict() != FlowVerdict.DENIED && flow.verdict() != FlowVerdict.AUDITED;
        return matches(flow) || hasPassed && mayMatch(flow);
    }

    private boolean matches(RecentFlow flow) {
        RecentFlow.Party caller = flow.caller();
        if (caller.endpoint().isEmpty()) {
            return matcher.allowsAnyClient(flow.protocol(), flow.port());
        }
        var source = new RuleMatcher.Source(
                caller.isNameTrusted() ? caller.endpoint() : "",
                flow.rule().isPresent() ? caller.services() : List.of(),
                List.of());
        return matcher.allowsEndpoint(source, caller.address(), flow.protocol(), flow.port());
    }

    /** Flows have no labels, and an outside client may have the ingress endpoint's address, which no subnet matches. */
    private boolean mayMatch(RecentFlow flow) {
        RecentFlow.Party caller = flow.caller();
        if (caller.endpoint().isEmpty()) {
            return matcher.allowsClient(caller.address(), flow.protocol(), flow.port());
        }
        return flow.rule().isPresent()
                && matcher.allowsEndpoint(withAllLabels, caller.address(), flow.protocol(), flow.port());
    }

    private String state(Instant now) {
        boolean hasServed = outcomes()
                .filter(flow -> isRecent(flow, now) || presence.apply(flow) == Presence.LIVE)
                .anyMatch(flow -> hasSucceeded(flow) && !wouldBeDenied(flow));
        if (isRefusing(now)) {
            return hasServed ? "refusing-some" : "refusing-all";
        }
        return hasServed && flows.getFirst().verdict() != FlowVerdict.NO_BACKEND ? "serving" : "idle";
    }

    /** A service refuses through its rules and its list of ports. Having no backend, or a lost packet, is no refusal. */
    private boolean isRefusing(Instant now) {
        return outcomes()
                .filter(flow -> isRecent(flow, now))
                .anyMatch(flow -> flow.verdict() == FlowVerdict.PORT_NOT_OFFERED
                        || flow.verdict() == FlowVerdict.DENIED && wouldBeDenied(flow));
    }

    private static boolean isRecent(RecentFlow flow, Instant now) {
        return flow.last().isAfter(now.minus(RECENT));
    }

    /** Returns the latest call of each caller. Only the caller's node sees one to a port that is not offered. */
    private Stream<RecentFlow> outcomes() {
        return latest(flow -> flow.verdict() == FlowVerdict.PORT_NOT_OFFERED || isFromHost(flow)).stream();
    }

    private boolean wouldBeDenied(RecentFlow flow) {
        return mode.equals("enforce") && !isAdmitted(flow);
    }
}
