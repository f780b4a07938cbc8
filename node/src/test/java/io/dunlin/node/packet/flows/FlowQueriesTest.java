package io.dunlin.node.packet.flows;

import static io.dunlin.node.FlowVerdict.ALLOWED;
import static io.dunlin.node.FlowVerdict.DENIED;
import static io.dunlin.node.FlowVerdict.SENT;
import static io.dunlin.node.packet.flows.Tables.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.node.FlowReport;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.queries.PeerQueries.Topic;
import io.dunlin.node.state.records.DigestAuthenticator;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a swarm whose only manager is "boss". Handlers run on the thread that asks. */
class FlowQueriesTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Map<String, PeerQueries> nodes = new HashMap<>();
    private final List<String> receivers = new ArrayList<>();

    private PeerQueries join(String name) {
        var queries = new PeerQueries(
                name,
                (to, message) -> {
                    receivers.add(to);
                    PeerQueries receiver = nodes.get(to);
                    if (receiver != null) {
                        receiver.onMessage(message);
                    }
                },
                new DigestAuthenticator(name),
                new Random(1),
                Runnable::run,
                new ErrorLog(name));
        nodes.put(name, queries);
        return queries;
    }

    private FlowQueries serve(Tables node) {
        TableSnapshot table = node.snapshot();
        var disclosure = Disclosure.inSwarm(new DigestAuthenticator(table.node()), "boss"::equals);
        return FlowQueries.serve(join(table.node()), () -> table, disclosure, () -> START, System::nanoTime);
    }

    private static FlowReport collect(FlowQueries from, Duration timeout, List<String> others)
            throws InterruptedException {
        return from.collect(others, new HashMap<>(), timeout);
    }

    private static List<String> calls(FlowReport report) {
        return report.flows().stream()
                .map(flow -> flow.caller().endpoint() + " " + flow.verdict().text() + " on " + flow.node())
                .toList();
    }

    @Test
    void aManagerLearnsEveryCallOnceAndAWorkerOnlyItsOwn() throws InterruptedException {
        FlowQueries boss = serve(new Tables("boss"));
        FlowQueries worker =
                serve(new Tables("w").call("api.1@w", "db.1@x", 5432, SENT).call("lost.1@w", "db.1@x", 5432, SENT));
        serve(new Tables("x").call("api.1@w", "db.1@x", 5432, DENIED).call("web.1@x", "db.1@x", 5432, ALLOWED));

        FlowReport all = collect(boss, LONG, List.of("w", "x"));
        FlowReport own = collect(worker, LONG, List.of("x"));

        assertThat(calls(all)).containsExactlyInAnyOrder("api.1 denied on x", "lost.1 sent on w", "web.1 allowed on x");
        assertThat(all.warnings()).isEmpty();
        assertThat(calls(own)).containsExactlyInAnyOrder("api.1 denied on x", "lost.1 sent on w");
        assertThat(own.warnings()).singleElement().asString().contains("node x: ask a manager");
    }

    @Test
    void aSwarmNodeThatCannotVerifyNamesTellsNothing() {
        var disclosure = Disclosure.inSwarm(PeerAuthenticator.NONE, _ -> true);

        assertThatThrownBy(() -> disclosure.to("boss", new Tables("x").snapshot()))
                .hasMessageContaining("cannot verify");
    }

    @Test
    void nodesThatAnswerBadlyAreListedAsMissing() throws InterruptedException {
        join("garbled").handle(Topic.FLOWS, (_, _) -> Bytes.utf8("what?"));
        join("wordy").handle(Topic.FLOWS, (_, _) -> {
            throw new IOException("no\n".repeat(10_000));
        });
        serve(new Tables("x").call("web.1@x", "db.1@x", 5432, ALLOWED));

        FlowReport report = collect(serve(new Tables("boss")), LONG, List.of("garbled", "wordy", "x"));

        assertThat(calls(report)).containsExactly("web.1 allowed on x");
        assertThat(report.missingNodes()).containsOnlyKeys("garbled", "wordy");
        assertThat(report.warnings()).hasSize(2).allMatch(line -> line.length() < 300 && !line.contains("\n"));
    }

    @Test
    void eachNodeGetsAShareOfTheTotalSize() throws InterruptedException {
        var big = new Tables("big");
        IntStream.range(0, 2000).forEach(i -> big.call("api." + i + "@big", "db.1@big", 5432, ALLOWED));
        serve(big);
        join("greedy").handle(Topic.FLOWS, (_, _) -> FlowAnswer.encode(big.snapshot(), Integer.MAX_VALUE, START));
        var names = new ArrayList<>(List.of("big", "greedy"));
        while (names.size() < 100) {
            names.add("n" + names.size());
            join(names.getLast()).handle(Topic.FLOWS, (_, _) -> Bytes.wrap(new byte[FlowAnswer.HEADER_BYTES]));
        }

        FlowReport report = collect(serve(new Tables("boss")), LONG, names);

        assertThat(report.flows()).hasSizeBetween(500, 1000);
        assertThat(report.missingNodes()).containsOnlyKeys("greedy");
        assertThat(report.warnings()).contains("not all flows fit into the answer of node big");
    }

    @Test
    void silentNodesAreAskedAFewAtATimeUntilTheTimeout() throws InterruptedException {
        List<String> names = IntStream.range(0, 1000).mapToObj(i -> "n" + i).toList();

        FlowReport report = collect(serve(new Tables("boss")), Duration.ofMillis(200), names);

        assertThat(report.missingNodes()).hasSize(1000);
        assertThat(receivers).hasSizeLessThanOrEqualTo(5 * FlowQueries.MAX_OPEN_QUERIES);
        assertThat(report.warnings()).hasSizeBetween(1, 2).allMatch(line -> line.length() < 300);
    }
}
