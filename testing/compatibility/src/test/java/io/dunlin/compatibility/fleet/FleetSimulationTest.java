package io.dunlin.compatibility.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.BuiltRelease;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = "0.4.0")
    @Tag(BuiltRelease.OLDER_TAG)
    @Tag("slow")
    void release040MisroutesCallsAndKeepsDuplicates(BuiltRelease release) throws IOException {
        String classPath = Stream.concat(release.jars().stream(), ClassPath.all().stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

        String output = Program.run(
                        Duration.ofMinutes(5), List.of(java, "-cp", classPath, ReleasedJvm.class.getName(), "30"))
                .output();

        System.out.print(output);
        assertThat(output).contains("MISROUTED", "DUPLICATE");
    }
}
