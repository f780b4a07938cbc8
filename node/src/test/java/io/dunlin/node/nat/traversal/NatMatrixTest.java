package io.dunlin.node.nat.traversal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.packet.routes.PeerRoute.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates every ordered pair of site types. All nodes behind NAT have the same private address. */
@Tag("slow")
class NatMatrixTest {
    enum Site {
        PUBLIC,
        FULL_CONE,
        ADDRESS_RESTRICTED,
        PORT_RESTRICTED,
        SYMMETRIC,
        DOUBLE_NAT,
        CARELESS_LINUX,
        DOUBLE_CARELESS_LINUX,
        /** Port-restricted, with mappings that expire between two keepalives. */
        FORGETFUL,
        NO_UDP;

        SimulatedNode add(SimulatedInternet net, String name) {
            if (this == PUBLIC) {
                return net.reachable(name);
            }
            SimulatedNat nat = switch (this) {
                case PUBLIC, FORGETFUL, NO_UDP -> net.nat(SimulatedNat.Type.PORT_RESTRICTED);
                case DOUBLE_NAT ->
                    net.nat(SimulatedNat.Type.PORT_RESTRICTED, net.nat(SimulatedNat.Type.PORT_RESTRICTED));
                case DOUBLE_CARELESS_LINUX ->
                    net.nat(SimulatedNat.Type.CARELESS_LINUX, net.nat(SimulatedNat.Type.CARELESS_LINUX));
                default -> net.nat(SimulatedNat.Type.valueOf(name()));
            };
            nat.blocksUdp = this == NO_UDP;
            nat.timeout = this == FORGETFUL ? 5000 : nat.timeout;
            return net.behind(name, nat);
        }
    }

    static List<Arguments> pairs() {
        var pairs = new ArrayList<Arguments>();
        for (Site one : Site.values()) {
            for (Site other : Site.values()) {
                pairs.add(Arguments.of(one, other, pairs.size()));
            }
        }
        return pairs;
    }

    private static Kind expected(Site one, Site other) {
        if (one == Site.PUBLIC && other == Site.PUBLIC) {
            return Kind.DIRECT;
        }
        Set<Site> acceptAnyPort = Set.of(Site.PUBLIC, Site.FULL_CONE, Site.ADDRESS_RESTRICTED);
        boolean isHopeless = one == Site.NO_UDP
                || other == Site.NO_UDP
                || (one == Site.SYMMETRIC && !acceptAnyPort.contains(other))
                || (other == Site.SYMMETRIC && !acceptAnyPort.contains(one));
        return isHopeless ? Kind.RELAYED : Kind.PUNCHED;
    }

    /** Two nodes at the given sites, and four members of which each node takes two as its home nodes. */
    private record Cluster(SimulatedNode a, SimulatedNode b) {
        static Cluster of(SimulatedInternet net, Site one, Site other) {
            net.routers++; // With fewer routers between them, no TTL opens two NATs without reaching a third.
            var members = List.of(net.reachable("m0"), net.reachable("m1"), net.reachable("m2"), net.reachable("m3"));
            var cluster = new Cluster(one.add(net, "a"), other.add(net, "b"));
            for (SimulatedNode node : List.of(cluster.a, cluster.b)) {
                int first = net.random.nextInt(4);
                if (node.isOutboundOnly) {
                    node.withHomes(members.get(first), members.get((first + 1) % 4));
                }
            }
            net.gossip();
            return cluster;
        }
    }

    @ParameterizedTest(name = "{0} to {1}")
    @MethodSource("pairs")
    void aPairThatWasIdleFindsItsPathDespiteLoss(Site one, Site other, int number) {
        Conversation.withFewSeeds(number, net -> {
            net.loss = 0.03;
            var cluster = Cluster.of(net, one, other);
            net.pass(net.random.nextInt(60_000, 80_000));
            var talk = new Conversation(net, cluster.a, cluster.b);

            assertThat(talk.longestPauseIn(5000)).isLessThanOrEqualTo(2000);
            talk.assertBothUse(expected(one, other));
        });
    }

    @ParameterizedTest(name = "{0} to {1}")
    @MethodSource("pairs")
    void aPairTakesTheBestPathAndSurvivesANewMappingAndADeadRelayWithinTwoSeconds(Site one, Site other, int number) {
        Conversation.withFewSeeds(number, net -> {
            var cluster = Cluster.of(net, one, other);
            var talk = new Conversation(net, cluster.a, cluster.b);

            assertThat(talk.longestPauseIn(2000)).as("after the join").isLessThan(500);
            talk.assertBothUse(expected(one, other));
            net.pass(3000);
            talk.assertStableFor(net.random.nextInt(4000, 5000));

            for (SimulatedNat nat = cluster.a.nat; nat != null; nat = nat.outer) {
                nat.reset();
            }
            assertThat(talk.longestPauseIn(5000)).as("after a new mapping").isLessThanOrEqualTo(2000);
            if (other == Site.CARELESS_LINUX || other == Site.DOUBLE_CARELESS_LINUX) {
                net.pass(35_000); // The traffic from the new mapping has taken the port.
            }
            talk.assertBothUse(expected(one, other));

            String relay = cluster.a.pathTo(cluster.b).relay();
            net.node(relay == null ? "m0" : relay).crash();
            assertThat(talk.longestPauseIn(8000)).as("after a crash").isLessThanOrEqualTo(2000);
            talk.assertBothUse(expected(one, other));
        });
    }
}
