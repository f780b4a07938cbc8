package io.dunlin.daemon.handlers.flows;

import static io.dunlin.node.FlowVerdict.ALLOWED;
import static io.dunlin.node.FlowVerdict.AUDITED;
import static io.dunlin.node.FlowVerdict.DENIED;
import static io.dunlin.node.FlowVerdict.NO_BACKEND;
import static io.dunlin.node.FlowVerdict.PORT_NOT_OFFERED;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ServiceAccess;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.node.AccessRule;
import io.dunlin.node.FlowReport;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.RecentFlow;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the calls to the service "DB", which is in the networks "shop" and "ops". */
class ServiceMapTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final List<RecentFlow> flows = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private List<PublishedPort> published = List.of();
    private Instant now = START;

    private record Side(String endpoint, String node, List<String> services, IpAddress address)
            implements RecentFlow.Party {
        static Side of(String service) {
            return new Side(service + ".1", "n", List.of(service), IpAddress.parse("10.0.0.2"));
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
            boolean isAnswered,
            boolean isScan,
            Instant first,
            Instant last,
            Optional<AccessRule> rule)
            implements RecentFlow {}

    private record Report(List<RecentFlow> flows, Map<String, String> missingNodes, List<String> warnings, Instant since)
            implements FlowReport {}

    /** Adds a call, which is written as its rule. The marks are "silent", "scan", "untrusted" and "ops". */
    private void call(String text, FlowVerdict verdict, String... marks) {
        AccessRule rule = AccessRule.parse(text);
        List<String> marked = List.of(marks);
        flows.addFirst(new Seen(
                "n",
                marked.contains("ops") ? "ops" : "shop",
                Side.of(rule.name()),
                Side.of("db"),
                rule.protocol(),
                rule.firstPort(),
                verdict,
                Optional.empty(),
                1,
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
                List.of(),
                PublishedPorts.of(published),
                null,
                null,
                Map.of(),
                List.of(new ServicesReply.Network("ops", List.of(), List.of())),
                rules.length == 0 ? null : new ServiceAccess(List.of(rules), "enforce", 0, 0));
        return ServiceMap.of(new Report(flows, Map.of(), warnings, START), List.of(db), 1, now);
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
                        "Left out, because rules do not trust their names: guest.", "Left out: the port scans of nmap.");
        assertThat(map().calls())
                .extracting(call -> call.from().name() + ":" + call.port() + " " + call.verdict() + call.passedCalls())
                .containsExactly(
                        "guest:5432 allowed1",
                        "nmap:0 allowed1",
                        "api:80 port-not-offered0",
                        "api:5433 no-answer1",
                        "stats:8125 allowed1",
                        "api:5432 allowed2");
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
        assertThat(db.notes()).containsExactly("Check that these callers should have access: batch, web.");
        assertThat(db("10.0.0.0/24").command()).isEmpty();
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
        call("api:5432/tcp", NO_BACKEND);
        assertThat(db("api").state()).isEqualTo("refusing-all");
    }
}
