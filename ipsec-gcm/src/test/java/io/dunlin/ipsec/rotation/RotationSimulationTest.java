package io.dunlin.ipsec.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the guarantees of key rotation on simulated clusters: a rotation loses no packet, no packet is accepted twice,
 * no key and nonce are reused, and all nodes converge on one key. A failure reports its seed.
 */
class RotationSimulationTest {
    @ParameterizedTest
    @CsvSource({"1, 3, 70", "2, 4, 60", "3, 5, 40", "4, 8, 30"})
    void losesNothingThroughTwoHundredRotations(long seed, int nodes, int rotations) {
        holds(seed, nodes, rotations);
    }

    @Test
    @EnabledIfSystemProperty(named = "dunlin.long", matches = "true", disabledReason = "takes minutes: -Plong")
    void losesNothingInLargerClustersAndWithManySeeds() {
        for (long seed = 100; seed < 130; seed++) {
            holds(seed, 3 + (int) (seed % 10), 200);
        }
        holds(1000, 30, 200);
    }

    private static void holds(long seed, int nodes, int rotations) {
        var simulation = new RotationSimulation(seed, nodes);
        simulation.run(rotations);
        assertThat(simulation.faults()).as(simulation.toString()).isEmpty();
        // Check that the run was meaningful: faults occurred, and most packets still got through.
        assertThat(simulation.opened).as(simulation.toString()).isGreaterThan(rotations * 100L);
        assertThat(simulation.held + simulation.excused)
                .as(simulation.toString())
                .isLessThan(simulation.opened / 2);
        assertThat(simulation.disasters).as(simulation.toString()).isGreaterThan(rotations / 2);
    }
}
