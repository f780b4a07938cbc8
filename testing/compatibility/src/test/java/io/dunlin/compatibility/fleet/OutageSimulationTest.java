package io.dunlin.compatibility.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.fleet.OutageSimulation.Harm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link OutageSimulation}. A failure lists the seeds of each kind of harm. */
class OutageSimulationTest {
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
    void theVerdictsOfANodeThatWasCutOffAreNotBelieved() throws Exception {
        assertSparesTheOthers(simulate(4, _ -> 30, true));
    }

    @Test
    void anOutageBeyondTheGracePeriodMovesTasksButKeepsTheConnectionsToAnOnlyBackend() throws Exception {
        assertThat(simulate(3, _ -> 40, false)).containsOnlyKeys(Harm.OWN_TASK_MOVED);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoHundredOutagesOfABystanderSpareTheOthers(boolean isWorstCase) throws Exception {
        assertSparesTheOthers(simulate(200, seed -> 1 + seed / 2 % 30, isWorstCase));
    }

    @Test
    @Tag("slow")
    void anOutageOfUpToFifteenSecondsHarmsNobody() throws Exception {
        assertThat(simulate(200, seed -> 8 + seed / 2 % 8, false)).isEmpty();
    }

    private static void assertSparesTheOthers(Map<Harm, List<Integer>> seeds) {
        assertThat(seeds).doesNotContainKeys(Harm.OTHER_RESET, Harm.OTHER_TASK_MOVED, Harm.OTHER_DECLARED_DEAD);
    }

    private static Map<Harm, List<Integer>> simulate(int count, IntUnaryOperator seconds, boolean isWorstCase)
            throws Exception {
        var seeds = new EnumMap<Harm, List<Integer>>(Harm.class);
        for (int seed = 0; seed < count; seed++) {
            for (Harm harm :
                    new OutageSimulation(seed).run(Duration.ofSeconds(seconds.applyAsInt(seed)), isWorstCase)) {
                seeds.computeIfAbsent(harm, _ -> new ArrayList<>()).add(seed);
            }
        }
        var counts = new EnumMap<Harm, Integer>(Harm.class);
        seeds.forEach((harm, all) -> counts.put(harm, all.size()));
        System.out.println("harm in " + count + (isWorstCase ? " worst-case" : "") + " outages: " + counts);
        return seeds;
    }
}
