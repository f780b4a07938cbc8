package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.TableExperiment.Line;
import java.io.IOException;
import java.util.DoubleSummaryStatistics;
import java.util.function.Function;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies the guarantees of tables on simulated clusters that run the real membership protocol. As in
 * {@link SimulationTest}, the short result table is a golden file.
 *
 * <p>The long table covers clusters of 1,000 members, and needs about 20 minutes and 8 GB of heap: mvn -Plong -pl
 * gossip -am verify -Dtest=TableSimulationTest -Dsurefire.failIfNoSpecifiedTests=false
 */
class TableSimulationTest {
    @ParameterizedTest(name = "seed {0}")
    @MethodSource(ReviewedTable.SEEDS)
    void shortTableIsAsReviewed(long seed) throws IOException {
        var table = new ReviewedTable(seed);
        table.section("Tables", TableExperiment.HEADER);
        update(table, 8, 0, 50);
        update(table, 128, 0.05, 50);
        row(table, "heal", 8, cluster -> cluster.heal(10), 10);
        row(table, "heal", 96, cluster -> cluster.heal(5), 10);
        row(table, "burst", 48, cluster -> cluster.burst(1_000), 2);
        row(table, "fresh", 3, cluster -> cluster.fresh(50_000), 5);
        row(table, "quiet", 128, cluster -> cluster.quiet(2), 0);
        table.assertBoundsAndCompare("simulation-tables-short.md");
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource(ReviewedTable.SEEDS)
    @EnabledIfSystemProperty(named = "dunlin.long", matches = "true", disabledReason = "takes some 20 minutes: -Plong")
    void longTableHoldsWhatIsPromised(long seed) {
        var table = new ReviewedTable(seed);
        table.section("Tables", TableExperiment.HEADER);
        update(table, 1_000, 0.05, 100);
        row(table, "heal", 1_000, cluster -> cluster.heal(10), 10);
        row(table, "burst", 1_000, cluster -> cluster.burst(1_000), 5);
        row(table, "fresh", 8, cluster -> cluster.fresh(100_000), 5);
        row(table, "quiet", 1_000, cluster -> cluster.quiet(10), 0);
        table.assertBounds();
    }

    /** An endpoint's row has about 800 bytes with the largest metadata and its signature. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource(ReviewedTable.SEEDS)
    void aChangeOfMetadataReaches200MembersAsFastAsAJoin(long seed) {
        var experiment = new TableExperiment(200, 0.01, seed);
        var joins = new DoubleSummaryStatistics();
        var changes = new DoubleSummaryStatistics();
        for (int i = 0; i < 7; i++) {
            joins.accept(experiment.secondsOfJoin("member-" + i));
            changes.accept(experiment.secondsOfChange("member-" + i, 800));
        }
        assertThat(changes.getAverage())
                .as("seed %d: %s against %s", seed, changes, joins)
                .isLessThanOrEqualTo(joins.getAverage());
    }

    private static void update(ReviewedTable table, int members, double loss, int changes) {
        table.row("update " + members, seed -> {
            Line line = new TableExperiment(members, loss, seed).update(changes);
            table.atMost(1, "the 99th percentile", line.p99());
            return line.toString();
        });
    }

    private static void row(
            ReviewedTable table,
            String name,
            int members,
            Function<TableExperiment, Line> experiment,
            double maxSeconds) {
        table.row(name + " " + members, seed -> {
            Line line = experiment.apply(new TableExperiment(members, 0, seed));
            table.atMost(maxSeconds, "the longest time", line.max());
            return line.toString();
        });
    }
}
