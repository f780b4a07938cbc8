package io.dunlin.gossip;

import static io.dunlin.gossip.OutboundOnlySimulationTest.ordinaryCluster;
import static io.dunlin.gossip.transport.TestAddresses.literal;
import static io.dunlin.links.routing.Reachability.Port.BLOCKED;
import static io.dunlin.links.routing.Reachability.Port.OPEN;
import static io.dunlin.links.routing.Reachability.State.OUTBOUND_ONLY;
import static io.dunlin.links.routing.Reachability.State.REACHABLE;
import static io.dunlin.links.routing.Reachability.State.UNKNOWN;
import static io.dunlin.links.routing.Reachability.State.UNREACHABLE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.RoutedCluster.Node;
import io.dunlin.links.routing.Reachability;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The dial-back check, and the decision that follows from it. */
class DialBackSimulationTest {
    static LongStream seeds() {
        return OutboundOnlySimulationTest.seeds();
    }

    private static Duration awaitJoin(RoutedCluster cluster, Node node) {
        Duration time = cluster.await("the join", ofSeconds(10), () -> node.joined != null);
        assertThat(node.joined).isEqualTo(new Protocol.JoinResult(1, List.of()));
        return time;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anOrdinaryJoinWaitsForRoundTripsOnlyAndKeepsNoLink(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 1);
        Node node = cluster.ordinary(2, 1);

        assertThat(awaitJoin(cluster, node)).isLessThan(ofMillis(10).plusNanos(14 * cluster.latency));

        assertThat(node.routing.reachability())
                .isEqualTo(new Reachability(REACHABLE, node.host.address(), OPEN, OPEN, OPEN, "", List.of()));
        assertThat(cluster.node(1).state()).isEqualTo(UNKNOWN);
        int dials = node.dials;
        cluster.run(ofSeconds(20));
        assertThat(node.links.openLinks()).isZero();
        assertThat(node.dials).isEqualTo(dials);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void natIsRecognizedInAFewRoundTrips(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 1);
        Node node = cluster.behindNat(2, 1);

        assertThat(awaitJoin(cluster, node)).isLessThan(ofMillis(170).plusNanos(8 * cluster.latency));

        assertThat(node.routing.reachability().reason())
                .isEqualTo("it is behind NAT, and is seen as 198.51.100.1: n1 cannot reach it at TCP 10.0.0.2:7946,"
                        + " UDP 10.0.0.2:7946, UDP 10.0.0.2:4789");
        cluster.converge(ofMillis(20).plusNanos(10 * cluster.latency));
    }

    @Test
    void oneBlockedPortMakesAMemberOutboundOnlyAfterThreeSeconds() {
        RoutedCluster cluster = ordinaryCluster(1, 2);
        Node node = cluster.start(3, spec -> spec.blocksDataPath = true, 1);

        assertThat(awaitJoin(cluster, node)).isBetween(ofSeconds(3), ofMillis(3500));

        assertThat(node.routing.reachability())
                .extracting(Reachability::state, Reachability::gossipTcp, Reachability::dataPath)
                .containsExactly(OUTBOUND_ONLY, OPEN, BLOCKED);
        cluster.converge(ofSeconds(3));
        cluster.assertAllTalk();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void lossAndPausesDoNotMakeAMemberOutboundOnly(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 1);
        cluster.network.setPacketLoss((_, _) -> 1);
        Node node = cluster.ordinary(2, 1);
        cluster.run(ofMillis(300));
        Node paused = cluster.node(1 + (int) (seed % 2));
        paused.host.pause();
        cluster.run(ofSeconds(6));
        paused.host.resume();
        cluster.run(ofMillis(250));
        cluster.network.setPacketLoss((_, _) -> 0);

        awaitJoin(cluster, node);

        assertThat(node.state()).isEqualTo(REACHABLE);
    }

    @Test
    void lostConnectionAttemptsDoNotMakeAMemberOutboundOnly() {
        RoutedCluster cluster = ordinaryCluster(1, 1);
        cluster.node(1).spec.callsToLose = 5;
        Node node = cluster.ordinary(2, 1);

        awaitJoin(cluster, node);

        assertThat(node.routing.reachability())
                .extracting(Reachability::state, Reachability::gossipTcp)
                .containsExactly(REACHABLE, OPEN);
    }

    @Test
    void aSeedThatIsOutOfCallsNeitherBlamesNorDelaysTheJoiner() {
        RoutedCluster cluster = ordinaryCluster(1, 1);
        cluster.node(1).spec.isOutOfCalls = true;
        Node node = cluster.ordinary(2, 1);
        Node behindNat = cluster.behindNat(3, 1);

        assertThat(awaitJoin(cluster, node)).isLessThan(ofMillis(10).plusNanos(14 * cluster.latency));
        awaitJoin(cluster, behindNat);

        assertThat(node.routing.reachability())
                .extracting(Reachability::state, Reachability::gossipTcp)
                .containsExactly(REACHABLE, Reachability.Port.UNTESTED);
        assertThat(behindNat.state()).isEqualTo(OUTBOUND_ONLY);
    }

    @Test
    void aCrowdBehindNatDoesNotDelayAnOrdinaryJoin() {
        RoutedCluster cluster = ordinaryCluster(1, 1);
        for (int number = 10; number < 50; number++) {
            cluster.behindNat(number, 1);
        }
        cluster.run(ofMillis(200));
        Node node = cluster.ordinary(2, 1);

        assertThat(awaitJoin(cluster, node)).isLessThan(ofMillis(10).plusNanos(14 * cluster.latency));
        assertThat(node.state()).isEqualTo(REACHABLE);
    }

    @Test
    void aForwardedAddressGetsTheFullTimeEvenIfLinksComeFromAnother() {
        RoutedCluster cluster = ordinaryCluster(1, 1);
        Node node = cluster.start(
                2,
                spec -> {
                    spec.ownAddress = literal("192.168.0.2");
                    spec.hasSourceNat = true;
                    spec.isFirewalled = true;
                },
                1);
        cluster.run(ofSeconds(1));
        node.spec.isFirewalled = false;

        awaitJoin(cluster, node);

        assertThat(node.state()).isEqualTo(REACHABLE);
    }

    @Test
    void aBusySeedIsAskedAgainAndFinallyJoinedWithoutACheck() {
        RoutedCluster cluster = ordinaryCluster(1, 1);
        cluster.node(1).spec.linksToRefuse = 3;
        Node behindNat = cluster.behindNat(2, 1);
        awaitJoin(cluster, behindNat);
        assertThat(behindNat.state()).isEqualTo(OUTBOUND_ONLY);

        cluster.node(1).spec.linksToRefuse = 1000;
        assertThat(awaitJoin(cluster, cluster.ordinary(3, 1))).isLessThan(ofSeconds(2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersThatFailEachOthersChecksAtOnceLeaveOneOrdinary(long seed) {
        var cluster = new RoutedCluster(seed);
        int size = 2 + (int) (seed % 2);
        for (int number = 1; number <= size; number++) {
            cluster.start(number, spec -> spec.blocksDataPath = true);
        }
        for (Node node : cluster.running()) {
            node.protocol.join(List.of(SimulatedNetwork.address(node.number % size + 1)), _ -> {});
        }

        cluster.converge(ofSeconds(20));

        assertThat(cluster.running()).extracting(Node::state).contains(UNREACHABLE);
        cluster.assertAllTalk();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersThatShareOneListOfSeedsAreAllOrdinaryWheneverTheyStart(long seed) {
        var cluster = new RoutedCluster(seed);
        for (int number = 1; number <= 3; number++) {
            cluster.ordinary(number, 1, 2, 3);
            cluster.run(ofMillis(List.of(0, 10, 1000, 20_000).get((int) (seed % 4))));
        }

        cluster.converge(ofSeconds(2));
        cluster.run(ofSeconds(20));

        for (Node node : cluster.running()) {
            assertThat(node.state()).isEqualTo(REACHABLE);
            assertThat(node.links.openLinks()).isZero();
        }
    }

    @Test
    void anUnreachableMemberNoticesWhenItsPortsAreOpened() {
        RoutedCluster cluster = ordinaryCluster(1, 3);
        Node node = cluster.start(
                4,
                spec -> {
                    spec.blocksDataPath = true;
                    spec.isPinned = true;
                },
                1);
        cluster.await("the result", ofSeconds(5), () -> node.state() == UNREACHABLE);
        Reachability first = node.routing.reachability();
        cluster.run(ofSeconds(200));
        assertThat(node.routing.reachability()).isEqualTo(first);

        node.spec.blocksDataPath = false;

        cluster.await("the new result", ofSeconds(35), () -> node.state() == REACHABLE);
        int dials = node.dials;
        cluster.run(ofSeconds(100));
        assertThat(node.dials).isEqualTo(dials);
    }

    @Test
    void theCheckWaitsForASeedThatStartsMuchLater() {
        var cluster = new RoutedCluster(1);
        Node node = cluster.behindNat(2, 2, 1);
        cluster.run(Duration.ofHours(1));
        assertThat(node.state()).isEqualTo(UNKNOWN);

        cluster.ordinary(1);
        cluster.converge(ofSeconds(15));

        assertThat(node.state()).isEqualTo(OUTBOUND_ONLY);
    }

    @Test
    void releasedMembersWorkWithOrdinaryOnesAlsoAsSeeds() {
        var cluster = new RoutedCluster(1);
        cluster.start(1, spec -> spec.isRouted = false);
        Node node = cluster.ordinary(2, 1);
        assertThat(awaitJoin(cluster, node)).isLessThan(ofMillis(10).plusNanos(8 * cluster.latency));
        cluster.run(ofSeconds(1));
        assertThat(node.state()).isEqualTo(UNKNOWN);
        assertThat(node.routing.reachability().membersWithoutSupport()).containsExactly("n1");

        cluster.start(3, spec -> spec.isRouted = false, 2);
        cluster.ordinary(4, 3);
        cluster.converge(ofSeconds(40));

        cluster.assertAllTalk();
        assertThat(node.state()).isEqualTo(REACHABLE);
        assertThat(node.routing.supports("n3")).isFalse();
        assertThat(node.routing.supports("n4")).isTrue();
    }

    @Test
    void aMemberWithoutSupportKeepsAJoinerOrdinaryAndIsNamed() {
        RoutedCluster cluster = ordinaryCluster(1, 1);
        cluster.start(2, spec -> spec.isRouted = false, 1);
        cluster.converge(ofSeconds(5));

        assertUnreachable(cluster, cluster.behindNat(3, 1), "these members do not support outbound-only nodes: n2;");
    }

    @Test
    void aPinnedMemberStaysOrdinary() {
        RoutedCluster cluster = ordinaryCluster(1, 1);
        Node node = cluster.start(
                2,
                spec -> {
                    spec.isBehindNat = true;
                    spec.isPinned = true;
                },
                1);

        assertUnreachable(cluster, node, "this node must be reachable");
    }

    @Test
    void aMemberWithoutAKeyOnlyReports() {
        var cluster = new RoutedCluster(1);
        cluster.hasKey = false;
        cluster.ordinary(1);

        assertUnreachable(cluster, cluster.behindNat(2, 1), "give the cluster a gossip key");
    }

    private static void assertUnreachable(RoutedCluster cluster, Node node, String remedy) {
        awaitJoin(cluster, node);
        cluster.await("the result", ofSeconds(1), () -> node.state() == UNREACHABLE);
        assertThat(node.routing.reachability().reason()).contains("behind NAT", remedy);
        assertThat(node.member(node)).extracting(Member::address).isEqualTo(node.host.address());
    }

    @Test
    void aRepeatedCheckReportsAChangeButKeepsTheKind() {
        RoutedCluster cluster = ordinaryCluster(1, 2);
        Node outboundOnly = cluster.behindNat(3, 1);
        cluster.converge(ofSeconds(3));
        outboundOnly.spec.isBehindNat = false;
        cluster.node(1).spec.blocksDataPath = true;

        var opened = outboundOnly.routing.recheck();
        var blocked = cluster.node(1).routing.recheck();
        cluster.run(ofSeconds(4));

        assertThat(opened.resultNow().orElseThrow().state()).isEqualTo(OUTBOUND_ONLY);
        assertThat(opened.resultNow().orElseThrow().gossipUdp()).isEqualTo(OPEN);
        assertThat(blocked.resultNow().orElseThrow().state()).isEqualTo(UNREACHABLE);
        cluster.assertAllTalk();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRepeatedCheckPassesOverMembersThatHaveJustDied(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 4);
        cluster.node(2).kill();
        cluster.node(3).kill();

        var result = cluster.node(1).routing.recheck();
        cluster.run(ofSeconds(1));

        assertThat(result.resultNow()).map(Reachability::state).hasValue(REACHABLE);
    }

    @Test
    void aRepeatedCheckThatNobodyRunsHasNoResult() {
        RoutedCluster cluster = ordinaryCluster(1, 1);
        Node node = cluster.behindNat(2, 1);
        cluster.converge(ofSeconds(3));
        cluster.node(1).kill();

        var result = node.routing.recheck();
        cluster.run(ofSeconds(1));

        assertThat(result.resultNow()).isEmpty();
        assertThat(node.state()).isEqualTo(OUTBOUND_ONLY);
    }
}
