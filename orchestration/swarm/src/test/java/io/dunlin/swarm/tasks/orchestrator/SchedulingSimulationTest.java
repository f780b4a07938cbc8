package io.dunlin.swarm.tasks.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.swarm.tasks.orchestrator.SchedulingHistory.Sabotage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the real scheduler and real agents through seeded histories on virtual time; see {@link SchedulingHistory} and
 * {@link SchedulingInvariants}. To repeat one history, pass {@code -Ddunlin.seed=N -Ddunlin.histories=1}.
 */
class SchedulingSimulationTest {
    private static final int HISTORIES =
            Integer.getInteger("dunlin.histories", Boolean.getBoolean("dunlin.long") ? 1000 : 100);
    private static final long FIRST_SEED = Long.getLong("dunlin.seed", 0);

    /** Runs a history on a virtual thread, which hands turns to the agents' threads much faster than a platform thread. */
    private static SchedulingHistory run(long seed, Sabotage sabotage) throws InterruptedException {
        var task = new FutureTask<>(() -> {
            var history = new SchedulingHistory(seed, sabotage);
            history.run();
            return history;
        });
        Thread.ofVirtual().start(task);
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new AssertionError("the history with seed " + seed + " has thrown", e.getCause());
        }
    }

    @Test
    void theInvariantsHoldInTheFirstHistories() throws InterruptedException {
        for (long seed = 0; seed < 10; seed++) {
            assertThat(run(seed, Sabotage.NONE).invariants.violation)
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @Tag("slow")
    @Test
    void theInvariantsHoldInEveryHistory() throws InterruptedException {
        Map<String, Integer> coverage = new TreeMap<>();
        List<String> violations = new ArrayList<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
            SchedulingHistory history = run(seed, Sabotage.NONE);
            history.invariants.coverage.forEach((situation, count) -> coverage.merge(situation, count, Integer::sum));
            if (!history.invariants.violation.isEmpty()) {
                violations.add("seed " + seed + ": " + history.invariants.violation);
                System.out.println("seed " + seed + ":\n" + String.join("\n", history.swarm.trace));
            }
        }
        System.out.println(HISTORIES + " histories: " + coverage);
        assertThat(violations).isEmpty();
        if (HISTORIES >= 100) {
            assertThat(coverage)
                    .containsKeys(
                            "PAUSED",
                            "ROLLBACK_COMPLETED",
                            "good tasks stopped during a bad update",
                            "recoveries during a bad update",
                            "overlaps with an unreachable node",
                            "run-once starts");
        }
    }

    @Test
    void aSeedDeterminesItsHistory() throws InterruptedException {
        assertThat(run(1, Sabotage.NONE).swarm.trace)
                .hasSizeGreaterThan(50)
                .isEqualTo(run(1, Sabotage.NONE).swarm.trace);
    }

    @Tag("slow")
    @Test
    void eachInvariantDetectsItsDefect() throws InterruptedException {
        assertDetected(Sabotage.NO_MONITOR_PERIOD, SchedulingInvariants.LAST_HEALTHY);
        assertDetected(Sabotage.IGNORES_ORDER, SchedulingInvariants.RUNS_TWICE);
        assertDetected(Sabotage.FORGETS_PROGRESS, SchedulingInvariants.STARTED_TWICE);
        assertDetected(Sabotage.LOSES_UPDATE, SchedulingInvariants.NOT_CONVERGED);
    }

    private static void assertDetected(Sabotage sabotage, String violation) throws InterruptedException {
        long seed = 0;
        while (!run(seed, sabotage).invariants.violation.startsWith(violation)) {
            assertThat(++seed)
                    .as("histories in which %s went unnoticed", sabotage)
                    .isLessThan(200);
        }
    }
}
