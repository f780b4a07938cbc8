package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.SimulatedCluster.Event;
import io.dunlin.gossip.SimulatedCluster.Node;
import io.dunlin.gossip.SimulatedCluster.Options;
import io.dunlin.gossip.wire.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulates members that miss updates. Periodic exchanges are too rare to help them, as in a large cluster. */
class StragglerTest {
    private static final Duration PUSH_PULL = Duration.ofDays(1);

    private final SimulatedCluster cluster =
            new SimulatedCluster(1, Options.of(with(Profile.lan(), Profile.lan().gossipToTheDead(), PUSH_PULL)));

    StragglerTest() {
        cluster.startFormed(6);
        pass(5);
    }

    static Profile with(Profile base, Duration gossipToTheDead, Duration pushPullInterval) {
        return new Profile(
                base.probeInterval(),
                base.probeTimeout(),
                base.indirectChecks(),
                base.suspicionMult(),
                base.suspicionMaxTimeoutMult(),
                base.awarenessMax(),
                base.gossipInterval(),
                base.gossipNodes(),
                gossipToTheDead,
                pushPullInterval,
                base.streamTimeout(),
                base.retransmitMult());
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 6", "false, 6"})
    void aStragglerRevivesNobodyEvenThroughANewcomer(boolean isGraceful, int contact) {
        Node straggler = cluster.node(5);
        Node departing = cluster.node(4);
        cluster.network().setLoss((from, to) -> from.number() == 5 || to.number() == 5 ? 1 : 0);
        straggler.host.pause();
        if (isGraceful) {
            departing.protocol.leave(Duration.ofSeconds(2), departing.host::crash);
        } else {
            departing.host.crash();
        }
        pass(70);
        join(cluster.start(6), 1);
        pass(5);
        var joined = new ArrayList<String>();
        cluster.watch((_, what, member) -> {
            if (what == Event.JOINED) {
                joined.add(member.name());
            }
        });

        cluster.network().setLoss((_, _) -> 0);
        straggler.host.resume();
        join(straggler, contact);
        pass(10);

        assertThat(joined).contains(straggler.name).doesNotContain(departing.name);
        assertThat(cluster.agrees(cluster.nodes())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"leave", "join", "update"})
    void aMissedUpdateIsRepairedWithinSeconds(String update) {
        cluster.network().setPacketLoss((_, to) -> to.number() == 0 ? 1 : 0);
        switch (update) {
            // The member keeps responding, so that no probe reveals its departure.
            case "leave" -> cluster.node(4).protocol.leave(Duration.ofSeconds(1), () -> {});
            case "join" -> join(cluster.start(6), 1);
            default -> cluster.node(4).protocol.updateMeta(Bytes.utf8("new"));
        }
        pass(3);
        List<Member> current = cluster.node(1).protocol.members();
        assertThat(cluster.node(0).protocol.members().containsAll(current)).isFalse();

        cluster.network().setPacketLoss((_, _) -> 0);
        pass(5);

        assertThat(cluster.node(0).protocol.members()).containsAll(current);
    }

    @Test
    void halvesMergeAfterOneExchangeThoughOnePairStaysApart() {
        cluster.network().setLoss((from, to) -> from.number() / 3 == to.number() / 3 ? 0 : 1);
        pass(120);
        assertThat(cluster.node(0).protocol.members()).hasSize(3);

        // Only the members 1 and 5 have this product.
        cluster.network().setLoss((from, to) -> from.number() * to.number() == 5 ? 1 : 0);
        join(cluster.node(0), 3);
        pass(10);

        assertThat(cluster.agrees(cluster.nodes())).isTrue();
    }

    private static void join(Node node, int seed) {
        node.protocol.join(List.of(SimulatedNetwork.address(seed)), _ -> {});
    }

    private void pass(int seconds) {
        cluster.pass(Duration.ofSeconds(seconds));
    }
}
