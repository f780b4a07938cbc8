package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeedsTest {
    private static final List<InetSocketAddress> NAME = List.of(InetSocketAddress.createUnresolved("seeds", 7946));
    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration MERGE_TIME = Duration.ofSeconds(8);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** The timing of the library and the agent. */
    private static final Profile PROFILE = new Profile(
            Duration.ofSeconds(1),
            Duration.ofMillis(500),
            3,
            4,
            6,
            8,
            Duration.ofMillis(100),
            3,
            Duration.ofSeconds(30),
            Duration.ofSeconds(6),
            Duration.ofSeconds(10),
            4);

    private final SimulatedCluster cluster = new SimulatedCluster(1, SimulatedCluster.Options.of(PROFILE));

    private static List<InetSocketAddress> hosts(int from, int to) {
        return IntStream.range(from, to).mapToObj(SimulatedNetwork::address).toList();
    }

    private void start(int members, List<InetSocketAddress> seeds) {
        for (int i = 0; i < members; i++) {
            cluster.start(i).protocol.join(seeds, _ -> {});
        }
    }

    private void splitAt(int border) {
        cluster.network().setLoss((from, to) -> (from.number() < border) == (to.number() < border) ? 0 : 1);
    }

    private void assertMerges() {
        splitAt(0);
        assertThat(cluster.passUntilAgreed(STEP, MERGE_TIME)).isPositive();
    }

    private List<String> errors() {
        return cluster.node(0).protocol.seedErrors();
    }

    @Test
    void aJoinDoesNotWaitForAPausedAddressOfAName() {
        cluster.startFormed(3);
        cluster.network().publish(hosts(0, 4));
        cluster.node(0).host.pause();
        var results = new ArrayList<Protocol.JoinResult>();
        cluster.start(3).protocol.join(NAME, results::add);
        cluster.pass(STEP);
        assertThat(results).containsExactly(new Protocol.JoinResult(1, List.of()));
        assertThat(cluster.node(3).protocol.members()).hasSize(4);
    }

    @Test
    void aNameIsAnErrorUntilItResolves() {
        start(3, NAME);
        cluster.pass(MINUTE);
        assertThat(errors()).singleElement().asString().startsWith("seeds:7946: ");
        cluster.network().publish(hosts(0, 3));
        assertMerges();
        assertThat(errors()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "5, 2", "30, 1", "30, 15"})
    void clustersThatNeverMetMerge(int members, int border) {
        cluster.network().publish(hosts(0, members));
        splitAt(border);
        start(members, NAME);
        cluster.pass(Duration.ofSeconds(21));
        assertMerges();
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 7", "5, 2, 21", "5, 2, 91", "30, 15, 7", "30, 15, 21", "30, 1, 45"})
    void theHalvesOfAPartitionMerge(int members, int border, int seconds) {
        cluster.network().publish(hosts(0, members));
        start(members, NAME);
        assertMerges();
        splitAt(border);
        cluster.pass(Duration.ofSeconds(seconds));
        assertMerges();
    }

    @Test
    void halvesMergeAfterTheirSeedAndManyOthersHaveCrashed() {
        start(30, hosts(29, 30));
        assertMerges();
        cluster.nodes().subList(2, 30).forEach(node -> node.host.crash());
        cluster.pass(MINUTE.multipliedBy(5));
        splitAt(1);
        cluster.pass(MINUTE.multipliedBy(2));
        assertMerges();
    }

    @Test
    void anUnreachableAddressIsReportedWhileTheNameHasIt() {
        cluster.network().publish(hosts(0, 3));
        splitAt(2);
        start(3, NAME);
        cluster.pass(Seeds.REPORT_AFTER.minus(STEP));
        assertThat(errors()).isEmpty();
        cluster.pass(MERGE_TIME);
        assertThat(errors()).singleElement().asString().startsWith("seeds:7946 at ");
        cluster.network().publish(hosts(0, 2));
        cluster.pass(MERGE_TIME);
        assertThat(errors()).isEmpty();
    }

    @Test
    void aListedAddressIsReportedOnlyByAMemberThatIsAlone() {
        splitAt(2);
        start(3, hosts(0, 3));
        cluster.pass(MINUTE);
        assertThat(errors()).isEmpty();
        assertThat(cluster.node(2).protocol.seedErrors()).hasSize(2);
    }

    @Test
    void aSeedThatHasLeftIsNotReported() {
        start(2, hosts(0, 2));
        assertMerges();
        cluster.node(1).protocol.leave(MERGE_TIME, cluster.node(1).host::crash);
        cluster.pass(MINUTE);
        assertThat(errors()).isEmpty();
    }
}
