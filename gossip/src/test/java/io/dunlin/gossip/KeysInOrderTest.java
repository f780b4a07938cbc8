package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.KeyRotationSimulation.Listener;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests key rotation in simulated clusters: whichever keys the members have, they all stay connected and use the newest
 * shared key.
 */
@Tag("slow")
class KeysInOrderTest {
    private static final Duration STEP = Duration.ofMillis(100);
    private static final int SEEDS = 3;

    /** Returns a cluster whose packets are lost, delayed, duplicated and reordered. */
    private static KeyRotationSimulation onFaultyNetwork(long seed, int turning, int plain, double loss) {
        var keys = new KeyRotationSimulation(seed, turning, plain);
        keys.cluster.network().setFaults(new SimulatedNetwork.Faults(100_000, 20_000_000, 0.05, 0.05, 100_000_000));
        keys.heal(loss);
        return keys;
    }

    private static void agree(KeyRotationSimulation keys, Duration atMost) {
        assertThat(keys.cluster.passUntilAgreed(STEP, atMost)).as("%s", keys).isNotNegative();
    }

    @Test
    void usesTheNewestKeyExceptForMembersWithoutRotatingKeys() {
        var keys = new KeyRotationSimulation(1, 12, 2);
        for (int turn = 1; turn <= 3; turn++) {
            keys.rotateAll();
            keys.cluster.pass(KeyRotationSimulation.SPREAD.plusSeconds(1));
            Listener whileOldOnesAreHeld = keys.listen(KeyRotationSimulation.GRACE);
            assertThat(whileOldOnesAreHeld.betweenOpened)
                    .as("%s, turn %d", keys, turn)
                    .isZero();
            keys.cluster.pass(KeyRotationSimulation.SPREAD.multipliedBy(2));
            Listener after = keys.listen(Duration.ofMinutes(2));
            assertThat(after.between).isGreaterThan(1_000);
            assertThat(after.betweenOpened).as("%s, turn %d", keys, turn).isZero();
            assertThat(after.others).isGreaterThan(100).isEqualTo(after.othersOpened);
        }
        assertThat(keys.falsePositives()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void restartsDuringRotationCauseNoFalsePositives(long seed) {
        int turning = 24;
        var keys = onFaultyNetwork(seed, turning, 3, 0.05);
        for (int turn = 1; turn <= 20; turn++) {
            keys.rotateAll();
            for (int i = 0; i < 2; i++) {
                int victim = SEEDS + keys.random(turning - SEEDS);
                keys.cluster.at(keys.random(KeyRotationSimulation.SPREAD.multipliedBy(2)), () -> keys.wipe(victim));
            }
            keys.cluster.pass(KeyRotationSimulation.GRACE.plus(keys.random(KeyRotationSimulation.GRACE)));
        }
        keys.cluster.pass(KeyRotationSimulation.GRACE.plus(KeyRotationSimulation.SPREAD.multipliedBy(2)));
        agree(keys, Duration.ofSeconds(10));
        assertThat(keys.falsePositives()).as("%s", keys).isEmpty();
        keys.rotateAll();
        keys.cluster.pass(KeyRotationSimulation.SPREAD.multipliedBy(2).plus(KeyRotationSimulation.GRACE));
        Listener after = keys.listen(Duration.ofMinutes(1));
        assertThat(after.betweenOpened).as("%s", keys).isZero();
        assertThat(after.others).isEqualTo(after.othersOpened);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void partitionsThatRotatedSeparatelyConvergeOnOneKey(long seed) {
        int turning = 24;
        var keys = onFaultyNetwork(seed, turning, 2, 0.02);
        keys.rotateAll();
        keys.cluster.pass(KeyRotationSimulation.GRACE.multipliedBy(2));
        keys.partition(turning / 2, 0.02);
        for (int turn = 0; turn < 3; turn++) {
            keys.rotate(0, turning / 2);
            keys.rotate(turning / 2, turning);
            keys.cluster.pass(KeyRotationSimulation.GRACE.multipliedBy(2));
        }
        keys.heal(0.02);
        agree(keys, Duration.ofMinutes(1));
        Listener strangers = keys.listen(Duration.ofSeconds(30));
        assertThat(strangers.betweenOpened)
                .as("halves speak by the ring's key to each other, and not within")
                .isBetween(strangers.between / 4, strangers.between * 3 / 4);
        keys.rotateAll();
        keys.cluster.pass(KeyRotationSimulation.GRACE.multipliedBy(2));
        agree(keys, Duration.ofSeconds(10));
        Listener one = keys.listen(Duration.ofMinutes(1));
        assertThat(one.between).isGreaterThan(1_000);
        assertThat(one.betweenOpened).isZero();
    }
}
