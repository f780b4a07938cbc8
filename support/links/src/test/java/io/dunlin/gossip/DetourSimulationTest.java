package io.dunlin.gossip;

import static io.dunlin.gossip.OutboundOnlySimulationTest.ordinaryCluster;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.RoutedCluster.Node;
import io.dunlin.links.envelope.PortFrameCodec;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Ordinary members that cannot reach each other. */
class DetourSimulationTest {
    static LongStream seeds() {
        return OutboundOnlySimulationTest.seeds();
    }

    /** Returns the number of envelopes that arrive at gossip ports during some time. */
    private static int envelopesDuring(RoutedCluster cluster, Duration time) {
        var count = new AtomicInteger();
        cluster.network.setTap((_, _, bytes) -> count.addAndGet(PortFrameCodec.isFrame(bytes[0]) ? 1 : 0));
        cluster.run(time);
        return count.get();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void probesSetUpADetourWhichEndsWithTheWall(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 3);
        assertThat(envelopesDuring(cluster, ofSeconds(10))).isZero();

        cluster.wall(cluster.node(2), cluster.node(3));
        cluster.run(ofSeconds(6));
        cluster.assertAllTalk();
        assertThat(envelopesDuring(cluster, ofSeconds(40))).isPositive();

        cluster.removeWalls();
        cluster.run(ofSeconds(10));
        cluster.assertAllTalk();
        assertThat(envelopesDuring(cluster, ofSeconds(40))).isZero();
        assertThat(cluster.suspected).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRequestedDetourWorksAtOnceInBothDirections(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 12);
        Node a = cluster.node(2);
        Node b = cluster.node(3);
        cluster.wall(a, b);

        a.routing.checkRoute(b.name);
        cluster.run(ofMillis(160));
        a.send(b, "request");
        cluster.await("the request", ofMillis(100), () -> b.received.contains("request"));
        b.send(a, "response");
        cluster.await("the response", ofMillis(100), () -> a.received.contains("response"));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDetourMovesWhenItsMembersDie(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 3);
        cluster.wall(cluster.node(2), cluster.node(3));
        cluster.run(ofSeconds(6));
        cluster.ordinary(4, 1);
        cluster.converge(ofSeconds(5));

        cluster.node(1).powerOff();
        cluster.run(ofSeconds(30));

        cluster.assertAllTalk();
        assertThat(cluster.declaredDead).containsExactly("n1");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDetourLeadsToTheOnlyHomeNodeOfAnOutboundOnlyMember(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 3);
        Node node = cluster.behindNat(10, 2);
        cluster.wall(node, cluster.node(1));
        cluster.wall(node, cluster.node(3));
        cluster.converge(ofSeconds(5));

        cluster.wall(cluster.node(2), cluster.node(3));
        cluster.run(ofSeconds(15));

        cluster.assertAllTalk();
        assertThat(cluster.declaredDead).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDetourDoesNotKeepADeadMemberAlive(long seed) {
        RoutedCluster cluster = ordinaryCluster(seed, 3);
        cluster.wall(cluster.node(2), cluster.node(3));
        cluster.run(ofSeconds(10));

        cluster.node(3).powerOff();

        cluster.await("the failure", ofSeconds(12), () -> cluster.node(2).member(cluster.node(3)) == null);
        cluster.run(ofSeconds(30));
        assertThat(envelopesDuring(cluster, ofSeconds(30))).isZero();
        assertThat(cluster.declaredDead).containsExactly("n3");
    }

    @Test
    void aLinkOnDemandCarriesGossipAndIsClosedWhenIdle() {
        RoutedCluster cluster = ordinaryCluster(1, 2);
        Node a = cluster.node(1);
        Node b = cluster.node(2);
        a.routing.connect(b.name);
        cluster.run(ofSeconds(50));
        a.routing.connect(b.name);
        cluster.run(ofSeconds(50));
        assertThat(a.linkedPeers).containsExactly(b.name);
        assertThat(b.linkedPeers).containsExactly(a.name);
        assertThat(a.dials).isOne();

        cluster.wall(a, b);
        cluster.run(ofSeconds(30));
        cluster.assertAllTalk();
        assertThat(cluster.declaredDead).isEmpty();

        cluster.removeWalls();
        cluster.run(ofSeconds(80));
        assertThat(a.routing.links()).isEmpty();
        assertThat(b.linkedPeers).isEmpty();
    }
}
