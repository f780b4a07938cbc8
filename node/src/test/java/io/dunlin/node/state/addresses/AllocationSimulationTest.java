package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs each {@link Scenario} with the real protocol. */
class AllocationSimulationTest {
    @ParameterizedTest
    @EnumSource
    void aScenarioHolds(Scenario scenario) {
        assertHolds(scenario, 2);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aScenarioHoldsForManySeeds(Scenario scenario) {
        assertHolds(
                scenario,
                Integer.getInteger("dunlin.seeds", 500) / (scenario.name().startsWith("CHAOS") ? 1 : 20));
    }

    @Test
    @Tag("slow")
    void aHundredHostsAreReplacedOneByOneForADay() {
        var world = new World(1);
        Scenario.replaceHosts(world, 100, 20, 24);
        int largestFile = world.hosts.values().stream()
                .mapToInt(host -> host.disk.content.length)
                .max()
                .orElseThrow();
        System.out.printf(
                "%d messages, %d bytes, the longest %d; the largest state file has %d bytes; %d takeovers%n",
                world.messages, world.bytes, world.longestMessage, largestFile, world.referee.takeovers);
        assertThat(world.referee.failures).isEmpty();
        assertThat(world.referee.excusedDuplicates).isZero();
        assertThat(world.messages / 288).as("messages for each replacement").isLessThan(5000);
        assertThat(world.longestMessage).isLessThan(16_384);
        assertThat(largestFile).isLessThan(256 << 10);
    }

    private static void assertHolds(Scenario scenario, int seeds) {
        var failures = new TreeMap<Integer, Set<String>>();
        var totals = new long[4];
        for (int seed = 1; seed <= seeds; seed++) {
            Referee referee = scenario.run(seed).referee;
            if (!referee.failures.isEmpty()) {
                failures.put(seed, referee.failures);
            }
            totals[0] += referee.allocations;
            totals[1] += referee.takeovers;
            totals[2] += referee.excusedDuplicates;
            totals[3] = Math.max(totals[3], referee.openWaits.getMax() / 1_000_000);
        }
        System.out.printf(
                "%s, %d seeds: %d allocations, %d takeovers, %d excused duplicates; opening took up to %d ms%n",
                scenario, seeds, totals[0], totals[1], totals[2], totals[3]);
        assertThat(failures).as("failures by seed").isEmpty();
        assertThat(totals[0]).isPositive();
    }
}
