package io.dunlin.compatibility.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@link FleetSimulation}. The properties {@code fleet.from} and {@code fleet.to} select the slow test's seeds. */
class FleetSimulationTest {
    private static final Logger LOG = Logger.getLogger("io.dunlin");

    @BeforeEach
    void hideExpectedWarnings() {
        LOG.setLevel(Level.SEVERE);
    }

    @AfterEach
    void showWarnings() {
        LOG.setLevel(null);
    }

    @Test
    void aFewFleetsStaySafeAndHeal() {
        simulate(0, 6);
    }

    @Test
    @Tag("slow")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void manyFleetsStaySafeAndHeal() {
        simulate(Integer.getInteger("fleet.from", 0), Integer.getInteger("fleet.to", 1000));
    }

    private static void simulate(int from, int to) {
        var moves = new TreeMap<String, Integer>();
        var failures = new ArrayList<String>();
        for (int seed = from; seed < to; seed++) {
            var violations = new FleetSimulation(
                            seed, settings -> new CurrentJvm(settings, kind -> moves.merge(kind, 1, Integer::sum)))
                    .run();
            if (!violations.isEmpty()) {
                failures.add("seed " + seed + ": " + violations);
            }
        }
        System.out.println("moved in " + (to - from) + " seeds: " + moves);
        assertThat(failures).isEmpty();
        assertThat(moves).as("the kinds of conflicts that occurred").containsKeys("endpoints", "virtual IPs");
    }
}
