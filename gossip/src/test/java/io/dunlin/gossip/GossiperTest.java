package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class GossiperTest {
    private static final Profile PROFILE = Profile.lan();

    private final RoundCounter layer = new RoundCounter();
    private final SimulatedCluster cluster = new SimulatedCluster(
            1, SimulatedCluster.Options.of(PROFILE).withLayer(number -> number == 0 ? layer : new NoLayer()));

    /** Counts the rounds, each of which asks the layer once whether it has more to send. */
    private static final class RoundCounter extends NoLayer {
        int rounds;
        boolean hasGossip;

        @Override
        public boolean hasGossip() {
            rounds++;
            return hasGossip;
        }
    }

    private int roundsIn(Duration time) {
        layer.rounds = 0;
        cluster.pass(time);
        return layer.rounds;
    }

    @Test
    void roundsRunOnlyWhileSomethingIsQueued() {
        cluster.startFormed(4);
        cluster.pass(Duration.ofSeconds(10));
        assertThat(roundsIn(Duration.ofMinutes(1))).isZero();

        layer.hasGossip = true;
        cluster.node(0).protocol.membership().onGossipQueued();
        assertThat(roundsIn(PROFILE.gossipInterval().multipliedBy(10))).isEqualTo(10);

        layer.hasGossip = false;
        assertThat(roundsIn(Duration.ofMinutes(1))).isOne();
    }

    @Test
    void aFailedMemberIsPurgedAlthoughNothingIsQueued() {
        cluster.startFormed(4);
        cluster.pass(Duration.ofSeconds(10));
        cluster.node(3).host.crash();
        cluster.pass(PROFILE.gossipToTheDead().plusSeconds(30));
        assertThat(cluster.node(0).protocol.table().size()).isEqualTo(3);
        assertThat(roundsIn(Duration.ofMinutes(1))).isZero();
    }
}
