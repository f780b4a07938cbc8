package io.dunlin.gossip;

import static io.dunlin.links.routing.Reachability.State.OUTBOUND_ONLY;
import static io.dunlin.links.routing.Reachability.State.REACHABLE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.RoutedCluster.Node;
import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Outbound-only members and their home nodes. The seed also sets the one-way latency, from 0.2 to 20 ms. */
class OutboundOnlySimulationTest {
    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("seeds", 4));
    }

    /** Returns a cluster of ordinary members, numbered from 1, in which gossip has died down. */
    static RoutedCluster ordinaryCluster(long seed, int size) {
        var cluster = new RoutedCluster(seed);
        cluster.ordinary(1);
        for (int number = 2; number <= size; number++) {
            cluster.ordinary(number, 1);
        }
        cluster.converge(ofSeconds(40));
        cluster.run(ofSeconds(5));
        return cluster;
    }

    private static Node withTwoHomes(RoutedCluster cluster, int number, int seed) {
        Node node = cluster.behindNat(number, seed);
        cluster.await("two home nodes", ofSeconds(2), () -> node.homes().size() == 2);
        return node;
    }

    private static Node named(RoutedCluster cluster, String name) {
        return cluster.node(Integer.parseInt(name.substring(1)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMemberBehindNatHasExchangedTablesWithEveryoneSoonAfterItsStart(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 3);
        withTwoHomes(cluster, 10, 1);
        cluster.converge(ofSeconds(5));
        cluster.run(ofSeconds(5));

        Node node = cluster.behindNat(11, 2);
        cluster.converge(ofMillis(700));

        assertThat(node.state()).isEqualTo(OUTBOUND_ONLY);
        assertThat(cluster.node(3).member(node)).isNotNull().satisfies(member -> {
            assertThat(member.address()).isEqualTo(NodeIds.standIn(NodeIds.of("n11")));
            assertThat(member.meta()).isEqualTo(Bytes.EMPTY);
        });
        cluster.assertAllTalk();
        assertThat(cluster.node(3).routing.homesOf("n11")).hasSize(2).isEqualTo(node.homes());
        assertThat(node.linkedPeers).containsExactlyInAnyOrderElementsOf(node.homes());
        cluster.run(ofSeconds(70));
        assertThat(cluster.suspected).isEmpty();
        assertThat(node.dials).isEqualTo(2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersWithDifferentHomeNodesTalkWhileOneOfEachIsOff(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 4);
        Node a = cluster.behindNat(10, 1);
        Node b = cluster.behindNat(11, 3);
        cluster.wall(a, cluster.node(3));
        cluster.wall(a, cluster.node(4));
        cluster.wall(b, cluster.node(1));
        cluster.wall(b, cluster.node(2));
        cluster.converge(ofSeconds(5));
        cluster.assertAllTalk();
        assertThat(a.homes()).containsExactly("n1", "n2");
        assertThat(b.homes()).containsExactly("n3", "n4");

        cluster.node(1 + (int) (seed % 2)).powerOff();
        cluster.node(3 + (int) (seed / 2 % 2)).powerOff();

        cluster.assertAllTalk();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersWithAPunchedPathOutliveTheLastReachableMember(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 1);
        Node a = cluster.behindNat(10, 1);
        Node b = cluster.behindNat(11, 1);
        cluster.converge(ofSeconds(40));
        a.punchedPeers.addAll(List.of("n1", b.name));
        b.punchedPeers.addAll(List.of("n1", a.name));

        if (seed % 2 == 0) {
            cluster.node(1).powerOff();
        } else {
            cluster.node(1).kill();
        }
        cluster.run(Duration.ofMinutes(2));
        assertThat(cluster.declaredDead).containsExactly("n1");

        cluster.ordinary(1);
        cluster.converge(ofSeconds(60));
        cluster.assertAllTalk();
        assertThat(cluster.declaredDead).containsExactly("n1");

        cluster.node(1).powerOff();
        b.powerOff();
        a.punchedPeers.clear();
        cluster.await("the failure", ofSeconds(60), () -> cluster.declaredDead.contains(b.name));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nobodyElseIsSuspectedWhenAHomeNodeDiesAndItIsReplaced(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 4);
        List<Node> behindNat = List.of(withTwoHomes(cluster, 10, 1), withTwoHomes(cluster, 11, 1));
        cluster.converge(ofSeconds(40)); // About one seed in 250 needs more than a few gossip rounds.
        cluster.run(ofSeconds(2));
        Node home = named(cluster, behindNat.getFirst().homes().get((int) (seed / 2 % 2)));

        if (seed % 2 == 0) {
            home.powerOff();
        } else {
            home.kill();
        }

        cluster.await(
                "new home nodes",
                ofSeconds(7),
                () -> behindNat.stream()
                        .allMatch(node ->
                                node.homes().size() == 2 && !node.homes().contains(home.name)));
        cluster.run(ofSeconds(40));
        assertThat(cluster.suspected).containsExactly(home.name);
        assertThat(cluster.declaredDead).containsExactly(home.name);
        cluster.assertAllTalk();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aHomeNodeThatIsNoMemberButKeepsItsLinkIsReplaced(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 3);
        Node node = withTwoHomes(cluster, 10, 1);
        cluster.converge(ofSeconds(5));

        cluster.node(1).protocol.leave(ofSeconds(1), () -> {});
        cluster.run(ofSeconds(15));

        assertThat(node.linkedPeers).containsExactlyInAnyOrder("n2", "n3");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersReturnWhenTheirOnlyHomeNodeRestartsWithoutSeeds(long seed) {
        for (Duration downtime : List.of(ofMillis(500), ofSeconds(15), ofSeconds(300))) {
            RoutedCluster cluster = ordinaryCluster(seed, 1);
            cluster.behindNat(10, 1);
            cluster.behindNat(11, 1);
            cluster.converge(ofSeconds(5));

            cluster.node(1).kill();
            cluster.run(downtime);
            cluster.ordinary(1);

            cluster.converge(ofSeconds(4));
            cluster.run(ofSeconds(3));
            cluster.assertAllTalk();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMemberThatReachesOnlyTheManagersPortJoinsAndReturnsThroughIt(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 2);
        Node node = cluster.start(
                10,
                spec -> {
                    spec.isBehindNat = true;
                    spec.onlyLinkPort = true;
                    spec.extraSeeds = List.of(new HostPort("10.0.0.1", SimulatedLinks.LINK_ONLY_PORT));
                },
                1);
        cluster.converge(ofSeconds(3));
        assertThat(node.joined).isEqualTo(new Protocol.JoinResult(1, List.of()));

        cluster.node(1).kill();
        cluster.run(ofSeconds(60));
        cluster.ordinary(1, 2);

        cluster.converge(ofSeconds(2));
        cluster.assertAllTalk();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMemberSurvivesWhenItsNatForgetsBothLinks(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 4);
        Node node = withTwoHomes(cluster, 10, 1);
        cluster.converge(ofSeconds(5));

        node.links.silence();
        cluster.run(ofSeconds(30));

        assertThat(cluster.declaredDead).isEmpty();
        assertThat(node.homes()).hasSize(2);
        cluster.assertAllTalk();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMemberThatRedialsAfterAnAddressChangeIsNotEvenSuspected(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 3);
        Node node = withTwoHomes(cluster, 10, 1);
        cluster.converge(ofSeconds(5));
        cluster.run(ofSeconds(2));

        node.links.silence();
        node.routing.redial();
        cluster.run(ofMillis(500));

        cluster.assertAllTalk();
        assertThat(cluster.suspected).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMemberRestartsAsTheOtherKindAndAsTheSame(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 4);
        for (boolean isBehindNat : List.of(true, true, false, true, false)) {
            cluster.node(4).kill();
            Node node = cluster.start(4, spec -> spec.isBehindNat = isBehindNat, 1);

            cluster.converge(ofSeconds(4));

            assertThat(node.state()).isEqualTo(isBehindNat ? OUTBOUND_ONLY : REACHABLE);
            cluster.run(ofSeconds(seed % 2 * 3));
        }
        cluster.assertAllTalk();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anOutboundOnlySeedRefersTheJoinerToItsHomeNodes(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 2);
        withTwoHomes(cluster, 10, 1);

        Node neighbor = cluster.behindNat(11, 10);
        cluster.converge(ofSeconds(3));

        assertThat(neighbor.joined).isEqualTo(new Protocol.JoinResult(1, List.of()));
        cluster.run(ofSeconds(25));
        assertThat(neighbor.homes()).containsExactlyInAnyOrder("n1", "n2");
        cluster.assertAllTalk();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aHomeNodeThatDoesNotRelayMakesWayForOneThatDoes(long seed) {
        var cluster = new RoutedCluster(seed);
        cluster.start(1, spec -> spec.relays = false);
        cluster.start(2, spec -> spec.relays = false, 1);
        cluster.converge(ofSeconds(3));
        Node node = withTwoHomes(cluster, 10, 1);

        cluster.ordinary(3, 1);

        cluster.await("a relay", ofSeconds(3), () -> node.homes().equals(List.of("n1", "n3")));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aReleasedMemberThatJoinsLaterIsNamedAndKeptAliveByIndirectProbes(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 2);
        Node node = withTwoHomes(cluster, 10, 1);

        Node released = cluster.start(3, spec -> spec.isRouted = false, 1);
        cluster.run(ofSeconds(60));

        assertThat(cluster.declaredDead).isEmpty();
        assertThat(released.knows(node)).isTrue();
        assertThat(node.routing.reachability().membersWithoutSupport()).containsExactly(released.name);
        released.kill();
        cluster.await(
                "an empty list",
                ofSeconds(30),
                () -> node.routing.reachability().membersWithoutSupport().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aLargeMessageAndALeaveReachTheOtherSide(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 3);
        Node a = withTwoHomes(cluster, 10, 1);
        Node b = withTwoHomes(cluster, 11, 2);
        cluster.converge(ofSeconds(5));
        String large = "x".repeat(1 << 20);
        var results = new ArrayList<Boolean>();

        a.sendReliably(b, large, results::add);
        cluster.await("delivery", ofSeconds(1), () -> !results.isEmpty());
        a.protocol.leave(ofSeconds(1), a::kill);
        cluster.run(ofSeconds(2));

        assertThat(b.received.equals(List.of(large))).isTrue();
        assertThat(b.protocol.members())
                .filteredOn(member -> member.state() == Member.State.LEFT)
                .extracting(Member::name)
                .containsExactly(a.name);
    }
}
