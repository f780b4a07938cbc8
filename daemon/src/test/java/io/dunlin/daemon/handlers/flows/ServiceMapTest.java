package io.dunlin.daemon.handlers.flows;

import static io.dunlin.node.FlowVerdict.ALLOWED;
import static io.dunlin.node.FlowVerdict.AUDITED;
import static io.dunlin.node.FlowVerdict.DENIED;
import static io.dunlin.node.FlowVerdict.NO_BACKEND;
import static io.dunlin.node.FlowVerdict.PORT_NOT_OFFERED;
import static io.dunlin.node.FlowVerdict.SENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ReplyJson;
import io.dunlin.daemon.api.reply.ServiceAccess;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.node.AccessRule;
import io.dunlin.node.FlowFilter;
import io.dunlin.node.FlowReport;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.RecentFlow;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the calls to the service "DB", which is in the networks "shop" and "ops". */
class ServiceMapTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final List<RecentFlow> flows = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private List<PublishedPort> published = List.of();
    private Map<String, Set<String>> taskNodes = Map.of();
    private Map<String, String> missing = Map.of();
    private Set<String> withholding = Set.of();
    private Map<String, Set<String>> taskHistory = Map.of();
    private Map<String, Set<String>> endpoints = Map.of();

    /** The networks in which a caller counts as removed, because the only known service is DB. */
    private Set<String> networks = Set.of();

    private Instant now = START;

    private record Side(String endpoint, String node, List<String> services, IpAddress address, boolean isNameTrusted)
            implements RecentFlow.Party {
        static Side of(String service, int replica, String node, boolean isNameTrusted) {
            IpAddress address = IpAddress.parse("10.0.0." + (1 + replica));
            return service.isEmpty()
                    ? new Side("", "", List.of(), address, false)
                    : new Side(service + "." + replica, node, List.of(service), address, isNameTrusted);
        }
    }

    private record Seen(
            String node,
            String network,
            Side caller,
            Side target,
            int protocol,
            int port,
            FlowVerdict verdict,
            Optional<DropReason> dropReason,
            long count,
            long redispatched,
            boolean isAnswered,
            boolean isScan,
            Instant first,
            Instant last,
            Optional<AccessRule> rule)
            implements RecentFlow {}

    private record Report(
            List<RecentFlow> flows, Map<String, String> missingNodes, List<String> warnings, Instant since)
            implements FlowReport {}

    /**
     * Adds a call, which is written as its rule. The marks are "silent", "scan", "untrusted", "scoped", "ops", "second"
     * for another replica of the caller, "by-x" for a report of node x, "on-x" for a target on that node, and "copy"
     * for a redispatched call.
     */
    private void call(String text, FlowVerdict verdict, String... marks) {
        AccessRule rule = AccessRule.parse(text);
        List<String> marked = List.of(marks);
        flows.addFirst(new Seen(
                marked.contains("by-x") ? "x" : "n",
                marked.contains("ops") ? "ops" : "shop",
                rule.kind() == AccessRule.Kind.ENDPOINT
                        ? new Side(rule.name(), "n", List.of(), IpAddress.parse("10.0.0.9"), true)
                        : Side.of(
                                rule.kind() == AccessRule.Kind.OUTSIDE ? "" : rule.name(),
                                marked.contains("second") ? 2 : 1,
                                "n",
                                !marked.contains("scoped") && !marked.contains("untrusted")),
                Side.of("db", 1, marked.contains("on-x") ? "x" : "n", true),
                rule.protocol(),
                rule.firstPort(),
                verdict,
                Optional.empty(),
                marked.contains("copy") ? 0 : 1,
                marked.contains("copy") ? 1 : 0,
                !verdict.isRefused() && !marked.contains("silent"),
                marked.contains("scan"),
                now,
                now,
                Optional.of(rule).filter(_ -> !marked.contains("untrusted"))));
    }

    private ServiceMapReply map(String... rules) {
        var db = new ServicesReply.Service(
                "shop",
                "DB",
                "vip",
                List.of(),
                List.of(),
                "round-robin",
                false,
                null,
                "n",
                List.of(),
                List.of(new ServicesReply.Backend("db.1", "n", List.of(), 1, "healthy", 0, null, null)),
                PublishedPorts.of(published),
                null,
                "id",
                Map.of(),
                List.of(new ServicesReply.Network("ops", List.of(), List.of())),
                rules.length == 0 ? null : new ServiceAccess(List.of(rules), "enforce", 0, 0));
        var view = new ServiceMap.View(List.of(db), networks, endpoints, taskNodes, taskHistory, withholding, 1);
        return ServiceMap.of(new Report(flows, missing, warnings, START), view, now);
    }

    private ServiceMapReply.Service db(String... rules) {
        return map(rules).services().getFirst();
    }

    @Test
    void anOpenServiceGetsARuleForEachRealCallInAllItsNetworks() {
        call("api:5432/tcp", ALLOWED);
        call("api:5432/tcp", ALLOWED);
        call("stats:8125/udp", ALLOWED, "silent", "ops");
        call("api:5433/tcp", ALLOWED, "silent");
        call("api:80/tcp", PORT_NOT_OFFERED);
        call("nmap:22/tcp", ALLOWED, "scan");
        call("guest:5432/tcp", ALLOWED, "untrusted");

        assertThat(db().command())
                .isEqualTo("overlay-node service update DB --network shop --allow-from api:5432/tcp,stats:8125/udp");
        assertThat(db().notes())
                .containsExactly(
                        "Left out, because rules do not trust their names: guest.",
                        "Left out: the port scans of nmap.",
                        "Left out, because they were answered only during a scan: nmap:22/tcp.");
        assertThat(map().calls())
                .extracting(call -> call.from().name() + ":" + call.port() + " " + call.verdict() + call.passedCalls())
                .containsExactly(
                        "guest:5432 allowed1",
                        "nmap:0 allowed1",
                        "api:80 port-not-offered0",
                        "api:5433 no-answer0",
                        "stats:8125 allowed1",
                        "api:5432 allowed2");
    }

    @Test
    void temporaryEndpointsGetNoRules() {
        call("endpoint=explain-2:80/tcp", DENIED);
        call("endpoint=exec-4711:80/tcp", DENIED);
        call("endpoint=forward-1:80/tcp", DENIED);
        call("endpoint=forward-proxy:80/tcp", DENIED);

        assertThat(db("api").command()).endsWith(" --allow-from-add endpoint=forward-proxy:80/tcp");
        assertThat(db("api").notes())
                .containsExactly(
                        "Check that these callers should have access: forward-proxy.",
                        "Left out: the temporary endpoints exec-4711, explain-2, forward-1.");
    }

    @Test
    void existingRulesAreOnlyAddedTo() {
        call("api:5432/tcp", DENIED);
        call("admin:22/tcp", DENIED);
        call("admin:22/tcp", ALLOWED);
        call("web:5432/tcp", DENIED);
        call("batch:5432/tcp", AUDITED);

        ServiceMapReply.Service db = db("api:5000-6000", "label=team=ops:22");

        assertThat(db.command()).endsWith(" --allow-from-add batch:5432/tcp,web:5432/tcp");
        assertThat(db.notes())
                .containsExactly(
                        "Check that these callers should have access: batch, web.",
                        "Assumed to match a label or subnet rule, although their calls may be older than the rule:"
                                + " admin.");
        assertThat(db("10.0.0.0/24").command()).isEmpty();
    }

    @Test
    void onlyTheNodeOfABackendIsBelieved() {
        call("outside:5432/tcp", ALLOWED, "by-x", "on-x");
        call("web:5432/tcp", SENT, "on-x");
        call("api:5432/tcp", ALLOWED);
        call("api:5432/tcp", ALLOWED, "by-x", "on-x");

        assertThat(db().command()).endsWith(" --allow-from api:5432/tcp");
        assertThat(db().notes())
                .containsExactly(
                        "Left out, because no node of a backend has reported them: outside:5432/tcp, web:5432/tcp.");

        taskHistory = Map.of("id", Set.of("x"));
        assertThat(db().command()).endsWith(" --allow-from api:5432/tcp,outside:5432/tcp");
    }

    @Test
    void aServiceWithoutRulesGetsNoneForDeniedCallers() {
        call("web:5432/tcp", DENIED);

        assertThat(db().command()).isEmpty();
    }

    @Test
    void anAdmittedReplicaDoesNotHideADeniedOne() {
        call("api:5432/tcp", DENIED, "second");
        call("api:5432/tcp", ALLOWED);

        assertThat(db("endpoint=api.1").command()).endsWith(" --allow-from-add api:5432/tcp");
        assertThat(db("endpoint=api.1").state()).isEqualTo("refusing-some");
        assertThat(db("web").command()).endsWith(" --allow-from-add api:5432/tcp");
    }

    @Test
    void rulesMatchOnlyTheCallersThatTheyMatchInTheDataPath() {
        call("outside:80/tcp", DENIED);
        call("outside:443/tcp", ALLOWED);
        call("api:5432/tcp", DENIED, "scoped");

        assertThat(db("10.0.0.0/24:80", "label=team=ops:443", "endpoint=api.1").command())
                .endsWith(" --allow-from-add api:5432/tcp,outside:443/tcp,outside:80/tcp");
    }

    @Test
    void aListOfFlowsIsCutToWhatAClientAccepts() throws IOException {
        call("web:80/tcp", DENIED);
        IntStream.rangeClosed(1, 30_000).forEach(port -> call("api:" + port + "/tcp", ALLOWED));
        var report = new Report(flows, Map.of(), warnings, START);

        FlowsReply all = FlowsReply.of(report, FlowFilter.ALL);

        assertThat(ReplyJson.MAPPER.writeValueAsBytes(all).length).isLessThan(7 << 20);
        assertThat(all.warnings()).singleElement().asString().contains("only the latest");
        assertThat(FlowsReply.of(report, FlowFilter.ALL.service("web")).flows()).hasSize(1);
    }

    @Test
    void aSuggestionWarnsOfGapsAndOfClosingPublishedPorts() {
        call("api:5432/tcp", ALLOWED);
        assertThat(db().notes()).isEmpty();

        warnings.add("a node is missing");
        published = PublishedPort.parse("5432:5432");

        assertThat(String.join("\n", db().notes())).contains("--allow-mode audit", "close the published ports");
    }

    @Test
    void aServiceWhoseNodeHasNotReportedIsOnlyIncomplete() {
        call("api:5432/tcp", ALLOWED);
        call("api:5432/tcp", NO_BACKEND, "by-x");
        missing = Map.of("n", "no answer in time", "x", "no answer in time");

        assertThat(db().state()).isEqualTo("incomplete");
        assertThat(db().command()).isEmpty();
        assertThat(db().notes())
                .containsExactly("Calls are unknown, because these nodes of its backends have not reported: n.");
    }

    @Test
    void aWorkerCannotTellThatAllCallersAreRefused() {
        call("web:5432/tcp", DENIED);
        withholding = Set.of("n");

        assertThat(db("api").state()).isEqualTo("refusing-some");
    }

    @Test
    void havingNoBackendIsNoRefusal() {
        call("api:5432/tcp", ALLOWED);
        call("api:5432/tcp", NO_BACKEND, "by-x");

        assertThat(db("api").state()).isEqualTo("idle");
        assertThat(map().calls().getFirst().refused()).isFalse();
        assertThat(counts()).containsExactly("no-backend: 1 passed, 0 refused, 1 unanswered");
    }

    @Test
    void aCallThatTriesSeveralBackendsCountsOnce() {
        call("api:5432/tcp", ALLOWED, "silent");
        call("api:5432/tcp", ALLOWED, "silent", "copy");
        assertThat(counts()).containsExactly("no-answer: 0 passed, 0 refused, 1 unanswered");

        call("api:5432/tcp", ALLOWED, "copy");
        call("api:5432/tcp", ALLOWED, "silent", "copy");
        assertThat(counts()).containsExactly("allowed: 1 passed, 0 refused, 0 unanswered");
    }

    @Test
    void aCallCountsEvenIfItsFirstBackendHasNotReported() {
        call("api:5432/tcp", DENIED, "copy");

        assertThat(counts()).containsExactly("denied: 0 passed, 1 refused, 0 unanswered");
    }

    private List<String> counts() {
        return map().calls().stream()
                .map(call -> "%s: %d passed, %d refused, %d unanswered"
                        .formatted(call.verdict(), call.passedCalls(), call.refusedCalls(), call.unansweredCalls()))
                .toList();
    }

    @Test
    void anUnknownServiceIsRemovedOnlyIfAllServicesOfItsNetworkAreKnown() {
        networks = Set.of("shop");
        call("api:5432/tcp", ALLOWED);
        assertThat(map().calls().getFirst().from().removed()).isTrue();
        assertThat(map().calls().getFirst().to().removed()).isFalse();

        networks = Set.of();
        assertThat(map().calls().getFirst().from().removed()).isFalse();
    }

    @Test
    void aRemovedCallerIsNeitherServedNorRefusedAndGetsNoRule() {
        networks = Set.of("ops");
        call("old:5432/tcp", ALLOWED, "ops");
        call("thief:5432/tcp", DENIED, "ops");
        assertThat(db("old").state()).isEqualTo("idle");
        assertThat(db("old").command()).isEmpty();
        assertThat(db("old").notes()).containsExactly("Left out: the removed services thief.");

        call("web:5432/tcp", DENIED);
        assertThat(db("old").state()).isEqualTo("refusing-all");
        assertThat(db("old").command()).endsWith(" --allow-from-add web:5432/tcp");
    }

    @Test
    void aDetachedCallerIsServedForFiveMinutesAndKeepsItsRule() {
        call("endpoint=backup:5432/tcp", ALLOWED);
        call("web:5432/tcp", DENIED);
        endpoints = Map.of("shop", Set.of("web.1"));
        assertThat(db("endpoint=backup").state()).isEqualTo("refusing-some");

        now = now.plusSeconds(301);
        call("web:5432/tcp", DENIED);
        assertThat(db("endpoint=backup").state()).isEqualTo("refusing-all");
        assertThat(db("web").command()).endsWith(" --allow-from-add endpoint=backup:5432/tcp");

        endpoints = Map.of("shop", Set.of("web.1", "backup"));
        assertThat(db("endpoint=backup").state()).isEqualTo("refusing-some");
    }

    @Test
    void aRemovedServiceIsOnePartyInAllItsNetworks() {
        networks = Set.of("shop", "ops");
        call("api:5432/tcp", ALLOWED, "ops");
        call("api:5432/tcp", ALLOWED);

        assertThat(map().calls())
                .singleElement()
                .satisfies(call -> assertThat(call.networks()).containsExactly("ops", "shop"));
    }

    @Test
    void callsThatTheTargetsNodeHasNotReportedAreUnknown() {
        call("api:5432/tcp", SENT, "on-x");
        call("api:8125/udp", SENT, "on-x", "silent");

        assertThat(counts()).hasSize(2).containsOnly("unknown: 0 passed, 0 refused, 0 unanswered");
        assertThat(map().calls()).allMatch(call -> call.unknownCalls() == 1);
    }

    @Test
    void aCallThatBothNodesHaveReportedIsNotUnknown() {
        call("api:5432/tcp", DENIED, "on-x", "by-x");
        call("api:5432/tcp", SENT, "on-x");

        assertThat(counts()).containsExactly("denied: 0 passed, 1 refused, 0 unanswered");
        assertThat(map().calls().getFirst().unknownCalls()).isZero();
    }

    @Test
    void onlyTheNodesOfCurrentBackendsMakeAServiceIncomplete() {
        call("api:5432/tcp", ALLOWED);
        missing = Map.of("x", "no answer in time");
        taskHistory = Map.of("id", Set.of("x"));
        assertThat(db().state()).isEqualTo("serving");

        taskNodes = taskHistory;
        assertThat(db().state()).isEqualTo("incomplete");
    }

    @Test
    void noCommandIsSuggestedThatHasTooManyRules() {
        IntStream.rangeClosed(1, 1025).forEach(port -> call("api:" + port + "/tcp", ALLOWED));
        assertThat(db().command()).isEmpty();
        assertThat(db().notes()).singleElement().asString().contains("more than 1024 rules");
    }

    @Test
    void theStateFollowsTheLatestCallsAndTheCurrentRules() {
        assertThat(db().state()).isEqualTo("idle");
        call("api:5432/tcp", ALLOWED);
        call("nmap:22/tcp", DENIED, "scan");
        assertThat(db("api").state()).isEqualTo("serving");
        call("web:5432/tcp", DENIED);
        assertThat(db("api").state()).isEqualTo("refusing-some");
        assertThat(db("api:80").state()).isEqualTo("refusing-all");
        assertThat(db("api", "web").state()).isEqualTo("serving");
        now = now.plusSeconds(301);
        assertThat(db("api").state()).isEqualTo("serving");
        call("api:80/tcp", PORT_NOT_OFFERED, "by-x");
        assertThat(db("api").state()).isEqualTo("refusing-some");
    }
}
