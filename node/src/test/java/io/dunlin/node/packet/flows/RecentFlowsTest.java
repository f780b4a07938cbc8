package io.dunlin.node.packet.flows;

import static io.dunlin.node.FlowVerdict.ALLOWED;
import static io.dunlin.node.FlowVerdict.DENIED;
import static io.dunlin.node.FlowVerdict.PORT_NOT_OFFERED;
import static io.dunlin.node.packet.flows.Tables.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dunlin.node.FlowFilter;
import io.dunlin.node.FlowReport;
import io.dunlin.node.RecentFlow;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentFlowsTest {
    private final Tables node = new Tables("n");

    private void scan(String caller, String target, int ports, int open) {
        FlowRow probe = Tables.row(caller, target);
        for (int port = 1; port <= ports; port++) {
            node.call(probe, port, port == open);
        }
    }

    private List<RecentFlow> from(String service) {
        return node.report().flows().stream()
                .filter(flow -> flow.caller().services().contains(service))
                .toList();
    }

    @Test
    void aScanOfAllPortsTakesAFewRowsAndDisplacesNobody() {
        for (int i = 0; i < 1000; i++) {
            node.call("api." + i + "@n", "db.1@n", 5432, i % 2 == 0 ? ALLOWED : DENIED);
        }
        scan("nmap.1@n", "db.1@n", 65_535, 5432);

        assertThat(node.snapshot().flows()).hasSize(1000 + RecentFlows.MAX_UNANSWERED_PER_PAIR + 2);
        assertThat(from("api")).hasSize(1000).noneMatch(RecentFlow::isScan);
        assertThat(from("nmap"))
                .extracting(RecentFlow::port, RecentFlow::count, RecentFlow::isScan)
                .containsExactlyInAnyOrder(tuple(0, 65_534L, true), tuple(5432, 1L, true));
        assertThat(node.report().warnings()).isEmpty();
    }

    @Test
    void aScanOfManyTargetsReplacesOnlyUnansweredRows() {
        for (int i = 0; i < 2000; i++) {
            node.call("api." + i + "@n", "db.1@n", 5432, ALLOWED);
        }
        node.call("web.1@n", "db.1@n", 5432, DENIED).call("web.1@n", "db.1@n", 5432, DENIED);
        for (int i = 0; i < 2000; i++) {
            scan("nmap.1@n", "host." + i + "@n", 10, 0);
        }

        assertThat(node.snapshot().flows()).hasSize(RecentFlows.CAPACITY);
        assertThat(from("api")).hasSize(2000);
        assertThat(from("web")).hasSize(1);
        assertThat(node.report().warnings()).containsExactly("older flows have been evicted from the table of node n");
    }

    /** Each of 20 sandboxes of another network calls each of them on as many ports as a pair has rows. */
    private void floodFromAnotherNetwork(boolean isAnswered) {
        for (int pair = 0; pair < 20 * 20; pair++) {
            FlowRow call = Tables.row("box." + pair / 20 + "@n", "box." + pair % 20 + "@n");
            call.vni = Tables.VNI + 1;
            IntStream.rangeClosed(1, RecentFlows.MAX_ROWS_PER_PAIR).forEach(port -> node.call(call, port, isAnswered));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherNetworksFloodDisplacesNeitherAnsweredNorRefusedCalls(boolean isAnswered) {
        for (int i = 0; i < 500; i++) {
            node.call("api." + i + "@n", "db.1@n", 5432, i % 2 == 0 ? ALLOWED : DENIED);
        }
        floodFromAnotherNetwork(isAnswered);

        assertThat(from("api")).hasSize(500);
    }

    @Test
    void anotherNetworksScanReplacesItsOwnRowsThoughItHoldsFewer() {
        for (int i = 0; i < 2500; i++) {
            node.call("api." + i + "@n", "db.1@n", 5432, ALLOWED);
        }
        floodFromAnotherNetwork(false);

        assertThat(from("api")).hasSizeGreaterThan(2480);
    }

    @Test
    void aTargetThatAnswersOnAllPortsTakesAFewRowsToo() {
        FlowRow probe = Tables.row("nmap.1@n", "tarpit.1@n");
        IntStream.rangeClosed(1, 1000).forEach(port -> node.call(probe, port, true));

        assertThat(node.snapshot().flows()).hasSize(RecentFlows.MAX_ROWS_PER_PAIR + 1);
    }

    @Test
    void newCallersDisplaceTheOldestAndLeaveSpaceForRefusals() {
        for (int i = 0; i < 10_000; i++) {
            node.call("job." + i + "@n", "db.1@n", 5432, ALLOWED);
            if (i == 9000) {
                node.call("web.1@n", "db.1@n", 5432, DENIED);
            }
        }

        assertThat(from("job"))
                .extracting(flow -> flow.caller().endpoint())
                .contains("job.9999", "job.9000")
                .doesNotContain("job.0");
        assertThat(from("web")).hasSize(1);
    }

    @Test
    void theCallsOfAScannerBeforeAndAfterItsScanAreReal() {
        node.call("api.1@n", "db.1@n", 5432, ALLOWED);
        node.now += 2 * SECOND;
        scan("api.1@n", "db.1@n", 10_000, 22);
        node.now += 3600 * SECOND;
        node.call("api.1@n", "db.1@n", 6379, ALLOWED);

        assertThat(from("api"))
                .extracting(RecentFlow::port, RecentFlow::isScan)
                .containsExactlyInAnyOrder(tuple(5432, false), tuple(0, true), tuple(22, true), tuple(6379, false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"db.1@n", "db.2@n"})
    void theCallsBetweenTwoScansAreReal(String secondTarget) {
        scan("api.1@n", "db.1@n", 100, 0);
        node.now += 3600 * SECOND;
        node.call("api.1@n", "db.1@n", 5432, ALLOWED);
        node.now += 3600 * SECOND;
        scan("api.1@n", secondTarget, 100, 22);

        assertThat(from("api"))
                .filteredOn(RecentFlow::isAnswered)
                .extracting(RecentFlow::port, RecentFlow::isScan)
                .containsExactlyInAnyOrder(tuple(5432, false), tuple(22, true));
    }

    @Test
    void aScanThatAThirdNodeReportsHidesNothing() {
        scan("api.1@w", "db.9@n", 100, 0);
        var other = new Tables("m").call("api.1@w", "db.1@m", 5432, ALLOWED);

        assertThat(MergedFlows.of(List.of(node.snapshot(), other.snapshot()), Map.of())
                        .flows())
                .extracting(RecentFlow::port, RecentFlow::isScan)
                .containsExactlyInAnyOrder(tuple(0, true), tuple(5432, false));
    }

    @Test
    void aScanOfAVirtualIpIsRecognizedOnTheBackendsNode() {
        FlowRow probe = Tables.row("nmap.1@n", "db.1@n");
        probe.target = null;
        probe.service = "DB";
        probe.verdict = PORT_NOT_OFFERED;
        IntStream.rangeClosed(1, 100).forEach(port -> node.call(probe, port, false));
        var other = new Tables("m").call("nmap.1@n", "db.1@m", 5432, ALLOWED).call("api.1@n", "db.1@m", 5432, ALLOWED);

        FlowReport report = MergedFlows.of(List.of(node.snapshot(), other.snapshot()), Map.of());

        assertThat(report.flows())
                .filteredOn(flow -> flow.port() == 5432)
                .extracting(flow -> flow.caller().endpoint(), RecentFlow::isScan)
                .containsExactlyInAnyOrder(tuple("nmap.1", true), tuple("api.1", false));
    }

    @Test
    void theRowsOfAClosedNetworkAreForgotten() {
        node.call("api.1@n", "db.1@n", 5432, ALLOWED).table.forget(Tables.VNI + 1);
        assertThat(from("api")).hasSize(1);
        node.table.forget(Tables.VNI);
        assertThat(from("api")).isEmpty();
    }

    @Test
    void aFilterLooksAtBothSides() {
        RecentFlow flow = node.call("api.1.x7@n", "db.12@n", 5432, DENIED)
                .report()
                .flows()
                .getFirst();

        assertThat(List.of(
                        FlowFilter.ALL.endpoint("API.1"),
                        FlowFilter.ALL.endpoint("db.12").service("api"),
                        FlowFilter.ALL.service("db").verdicts(ALLOWED, DENIED)))
                .allMatch(filter -> filter.matches(flow));
        assertThat(List.of(
                        FlowFilter.ALL.endpoint("db.1"),
                        FlowFilter.ALL.service("web"),
                        FlowFilter.ALL.service("db").verdicts(ALLOWED)))
                .noneMatch(filter -> filter.matches(flow));
    }

    @Test
    void tooManyDatagramFlowsAreSampledAndReported() {
        var filter = new DatagramFilter(node.table);
        assertThat(filter.selects(Tables.VNI, -1, 0) && filter.mark(-1)).isTrue();
        assertThat(filter.selects(Tables.VNI, -1, SECOND / 2)).isFalse();
        assertThat(node.report().warnings()).isEmpty();

        assertThat(IntStream.range(0, 100_000).filter(key -> filter.selects(Tables.VNI, key, 2 * SECOND)))
                .hasSize(DatagramFilter.MAX_PER_PERIOD / 8 * 7);
        assertThat(filter.selects(Tables.VNI + 1, 1, 2 * SECOND))
                .as("in another network")
                .isTrue();
        assertThat(node.report().warnings()).containsExactly("only a sample of the UDP flows was recorded on node n");
        assertThat(filter.selects(Tables.VNI, -1, 4 * SECOND)).isTrue();
        assertThat(filter.mark(-1)).as("is new").isFalse();
    }
}
