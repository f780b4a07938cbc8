package io.dunlin.node.nat.traversal;

import static io.dunlin.node.nat.traversal.Conversation.withSeeds;
import static io.dunlin.node.nat.traversal.SimulatedNat.Type.CARELESS_LINUX;
import static io.dunlin.node.nat.traversal.SimulatedNat.Type.PORT_RESTRICTED;
import static io.dunlin.node.nat.traversal.SimulatedNat.Type.SYMMETRIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PeerRoute.Kind;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates the events that must move a pair to another path, and those that must not. */
@Tag("slow")
class PathFailoverTest {
    @Test
    void trafficMovesToLinksWhenUdpStopsAndBackWhenItReturns() {
        withSeeds(net -> {
            var sites = new Sites(net, PORT_RESTRICTED);
            var talk = sites.talk(net, Kind.PUNCHED);

            sites.natA.blocksUdp = true;
            assertThat(talk.longestPauseIn(10_000)).isLessThanOrEqualTo(2000);
            assertThat(sites.a.routeTo(sites.b).hop()).isInstanceOf(NextHop.OverLink.class);

            sites.natA.blocksUdp = false;
            assertThat(talk.longestPauseIn(70_000)).isLessThan(500);
            talk.assertBothUse(Kind.PUNCHED);
        });
    }

    @Test
    void aNodeThatRoamsToAnotherNetworkKeepsItsTraffic() {
        withSeeds(net -> {
            var sites = new Sites(net, PORT_RESTRICTED);
            var talk = sites.talk(net, Kind.PUNCHED);
            SimulatedNat cafe = net.nat(PORT_RESTRICTED);

            net.attach(sites.a, cafe, List.of(IpAddress.parse("192.168.7.7")));
            sites.a.homes.forEach(sites.a::unlink);
            net.after(500, net::gossip);

            assertThat(talk.longestPauseIn(3000)).isLessThanOrEqualTo(2000);
            talk.assertBothUse(Kind.PUNCHED);
            assertThat(Objects.requireNonNull(sites.b.pathTo(sites.a).address()).address())
                    .isEqualTo(cafe.address);
        });
    }

    @Test
    void aRestartedPeerOrRelayIsReachedWithItsNewKeys() {
        withSeeds(net -> {
            var sites = new Sites(net, SYMMETRIC);
            var talk = sites.talk(net, Kind.RELAYED);
            for (SimulatedNode node : List.of(sites.m0, sites.b)) {
                node.restart();
                net.after(500, net::gossip);
                assertThat(talk.longestPauseIn(5000)).isLessThanOrEqualTo(2000);
                assertThat(sites.a.routeTo(sites.b).hop()).isInstanceOf(NextHop.Udp.class);
            }
        });
    }

    @Test
    void stallsAndFullQueuesDoNotMoveAPath() {
        withSeeds(net -> {
            var sites = new Sites(net, PORT_RESTRICTED);
            var talk = sites.talk(net, Kind.PUNCHED);
            for (int i = 0; i < 6; i++) {
                (i % 2 == 0 ? sites.a : sites.b).stall(net.random.nextInt(500, 6000));
                talk.assertStableFor(7000);
            }
            net.drops = (from, to) -> from == sites.a && to == sites.b && net.random.nextInt(5) == 0;
            talk.assertStableFor(30_000);
        });
    }

    @Test
    void aLongRoundTripSlowsPunchingButCausesNoFlapping() {
        withSeeds(net -> {
            net.delay = 300;
            var sites = new Sites(net, CARELESS_LINUX);
            net.pass(5000);
            var talk = new Conversation(net, sites.a, sites.b);
            net.pass(8000);

            talk.assertBothUse(Kind.PUNCHED);
            talk.assertStableFor(20_000);
        });
    }

    @Test
    void anOverloadedPathIsKeptButStillFailsOverWithinThreeSeconds() {
        withSeeds(net -> {
            var sites = new Sites(net, PORT_RESTRICTED);
            var talk = sites.talk(net, Kind.PUNCHED);
            net.drops = (from, to) -> from == sites.a && to == sites.b && net.random.nextInt(10) < 6;
            net.pass(10_000);
            int before = sites.a.pathChanges + sites.b.pathChanges;
            net.pass(60_000);
            assertThat(sites.a.pathChanges + sites.b.pathChanges).isEqualTo(before);

            net.drops = (from, to) -> from == sites.a && to == sites.b;
            assertThat(talk.longestPauseIn(5000)).isLessThan(3000);
            talk.assertBothUse(Kind.RELAYED);
        });
    }

    @Test
    void aRestartedPeerIsPunchedAgain() {
        withSeeds(net -> {
            var sites = new Sites(net, PORT_RESTRICTED);
            var talk = sites.talk(net, Kind.PUNCHED);
            sites.b.restart();
            net.after(500, net::gossip);

            assertThat(talk.longestPauseIn(3000)).isLessThanOrEqualTo(2000);
            talk.assertBothUse(Kind.PUNCHED);
        });
    }

    @Test
    void aPeerThatOnlyOneEndForgetsForAMomentIsPunchedAgain() {
        withSeeds(net -> {
            var sites = new Sites(net, PORT_RESTRICTED);
            var talk = sites.talk(net, Kind.PUNCHED);
            sites.a.learn(List.of(sites.m0.asPeer(), sites.m1.asPeer()));
            net.after(net.random.nextInt(3000), net::gossip);
            net.pass(5500);

            talk.assertBothUse(Kind.PUNCHED);
            talk.assertStableFor(5000);
        });
    }

    @Test
    void replayedFramesAreNotAnsweredAndMoveNothingEvenAfterARestart() {
        withSeeds(net -> {
            var sites = new Sites(net, PORT_RESTRICTED);
            var recorded = new ArrayList<byte[]>();
            sites.b.frameTap = recorded::add;
            var talk = sites.talk(net, Kind.PUNCHED);
            sites.b.frameTap = _ -> {};
            var stranger = new NextHop.Udp(net.publicIpv4(), 53);

            for (int run = 0; run < 2; run++) {
                long rejected = sites.b.finder.rejectedFrames();
                recorded.forEach(frame -> sites.b.call(now -> sites.b.finder.frame(stranger, 0, frame, now)));
                assertThat(sites.b.finder.rejectedFrames() - rejected)
                        .isPositive()
                        .isEqualTo(recorded.size());
                talk.assertStableFor(3000);

                sites.b.restart();
                net.gossip();
                net.pass(5000);
            }
        });
    }

    @Test
    void aRelayStopsAcceptingAnAddressThatItsPeerHasLeft() {
        var net = new SimulatedInternet(1);
        var sites = new Sites(net, PORT_RESTRICTED);
        net.pass(1000);
        net.attach(sites.a, net.nat(PORT_RESTRICTED), List.of(IpAddress.parse("192.168.7.7")));
        net.gossip();
        net.pass(2000);
        assertThat(sites.m0.routeTo(sites.a).sources()).containsExactly(sites.natA.address);

        net.pass(300_000);
        assertThat(sites.m0.routeTo(sites.a).sources()).isEmpty();
    }
}
