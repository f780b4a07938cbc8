package io.dunlin.gossip;

import io.dunlin.gossip.CrashExperiment.Conditions;
import io.dunlin.gossip.PauseExperiment.Illness;
import io.dunlin.gossip.TurmoilExperiment.Kind;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies the failure detector's guarantees on simulated clusters. The simulations are seeded, so the result tables
 * are identical on every machine. They are golden files, in which any protocol change shows up. {@link ReviewedTable}
 * has the options for other seeds and single rows.
 *
 * <p>The long table covers clusters of 1,000 and 10,000 members, and needs about 20 minutes and 3 GB of heap: mvn
 * -Plong -pl gossip -am verify -Dtest=SimulationTest -Dsurefire.failIfNoSpecifiedTests=false
 */
class SimulationTest {
    private static final int ENOUGH_FOR_A_MEDIAN = 10;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource(ReviewedTable.SEEDS)
    @Tag("slow")
    void shortTableIsAsReviewed(long seed) throws IOException {
        var table = new ReviewedTable(seed);
        table.section("Crashes", CrashExperiment.HEADER);
        crashes(table, 8, Conditions.GOOD, 40, 1);
        crashes(table, 8, Conditions.LOSS_5, 20, 1);
        crashes(table, 8, Conditions.LOSS_25, 20, 1);
        crashes(table, 8, Conditions.ASYMMETRIC, 20, 1);
        crashes(table, 128, Conditions.GOOD, 1, 12);
        crashes(table, 128, Conditions.LOSS_5, 1, 5);
        crashes(table, 1_000, Conditions.GOOD, 1, 30);
        table.section("Paused members", PauseExperiment.HEADER);
        pauses(table, 64, 4, Illness.PACKETS, Duration.ofMinutes(4));
        table.section("Turmoil", TurmoilExperiment.HEADER);
        turmoil(table, 8, Kind.PARTITION, 0);
        turmoil(table, 8, Kind.MASS_RESTART, 0.05);
        turmoil(table, 8, Kind.COLD_START, 0.25);
        turmoil(table, 128, Kind.SHORT_PARTITION, 0);
        turmoil(table, 128, Kind.MASS_RESTART, 0);
        turmoil(table, 128, Kind.CHURN, 0);
        turmoil(table, 1_000, Kind.MASS_RESTART, 0);
        table.section("Quiet", QuietExperiment.HEADER);
        quiet(table, 8, false);
        quiet(table, 128, false);
        table.assertBoundsAndCompare("simulation-short.md");
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource(ReviewedTable.SEEDS)
    @EnabledIfSystemProperty(named = "dunlin.long", matches = "true", disabledReason = "takes some 20 minutes: -Plong")
    void longTableIsAsReviewed(long seed) throws IOException {
        var table = new ReviewedTable(seed);
        table.section("Crashes", CrashExperiment.HEADER);
        for (Conditions conditions : Conditions.values()) {
            crashes(table, 8, conditions, 200, 1);
        }
        for (Conditions conditions : Conditions.values()) {
            crashes(table, 128, conditions, 2, 20);
        }
        crashes(table, 1_000, Conditions.GOOD, 1, 30);
        crashes(table, 1_000, Conditions.LOSS_5, 1, 5);
        crashes(table, 1_000, Conditions.LOSS_25, 1, 1);
        crashes(table, 10_000, Conditions.GOOD, 1, 11);
        table.section("Paused members", PauseExperiment.HEADER);
        pauses(table, 128, 4, Illness.PACKETS, Duration.ofMinutes(10));
        pauses(table, 128, 16, Illness.PACKETS, Duration.ofMinutes(10));
        pauses(table, 128, 16, Illness.PROCESS, Duration.ofMinutes(10));
        table.section("Turmoil", TurmoilExperiment.HEADER);
        for (Kind kind : Kind.values()) {
            turmoil(table, 8, kind, 0);
        }
        for (Kind kind : Kind.values()) {
            turmoil(table, 128, kind, 0);
        }
        for (Kind kind : Kind.values()) {
            turmoil(table, 128, kind, 0.05);
        }
        for (Kind kind : Kind.values()) {
            turmoil(table, 1_000, kind, 0);
        }
        table.section("Quiet", QuietExperiment.HEADER);
        quiet(table, 8, false);
        quiet(table, 128, false);
        quiet(table, 1_000, false);
        quiet(table, 1_000, true);
        quiet(table, 10_000, false);
        table.assertBoundsAndCompare("simulation-long.md");
    }

    private static void crashes(
            ReviewedTable table, int members, Conditions conditions, int clusters, int crashesInEach) {
        table.row("crashes " + members + " " + conditions, seed -> {
            var experiment = new CrashExperiment(members, conditions);
            for (int i = 0; i < clusters; i++) {
                experiment.run(seed + i, crashesInEach);
            }
            if (experiment.firstSuspicion.size() >= ENOUGH_FOR_A_MEDIAN) {
                table.atMost(2.5, "the median time to a suspicion", experiment.firstSuspicion.median());
            }
            if (conditions == Conditions.GOOD) {
                double minimum = Suspicion.minimum(Duration.ofSeconds(1), 4, members) / 1e9;
                table.atMost(minimum + 3, "the median time to a verdict", experiment.firstDead.median());
                table.atMost(3, "the time to spread it", experiment.allKnow.max() - experiment.firstDead.max());
                table.atMost(0, "the rate of false positives", experiment.falsePositivesPerNodeHour());
            }
            return experiment.row();
        });
    }

    private static void pauses(ReviewedTable table, int members, int ill, Illness illness, Duration duration) {
        table.row("pauses " + members + " " + ill + " " + illness, seed -> {
            PauseExperiment ours = new PauseExperiment(members, ill, illness, true, duration).run(seed);
            PauseExperiment plain = new PauseExperiment(members, ill, illness, false, duration).run(seed);
            table.atMost(
                    plain.falsePositives() / 100.0, "the number of false positives", (double) ours.falsePositives());
            return ours.row() + plain.row();
        });
    }

    private static void turmoil(ReviewedTable table, int members, Kind kind, double loss) {
        table.row(kind + " " + members + " " + loss, seed -> {
            TurmoilExperiment experiment = new TurmoilExperiment(members, kind, loss).run(seed);
            table.atMost(60, "the time to agree", experiment.agreedAfterSeconds());
            return experiment.row();
        });
    }

    private static void quiet(ReviewedTable table, int members, boolean compressed) {
        table.row("quiet " + members + (compressed ? " compressed" : " plain"), seed -> {
            QuietExperiment experiment = new QuietExperiment(members, compressed, Duration.ofMinutes(10)).run(seed);
            if (members <= 1_000) {
                table.atMost(2_000, "the traffic", experiment.bytesPerNodeSecond());
            }
            return experiment.row();
        });
    }
}
