package io.dunlin.tcp.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each scenario between two Linux hosts, and at the same time with Dunlin at either end and at both. The
 * applications must see the same results, and must not wait much longer.
 *
 * <p>The scenarios spend their time waiting for round trips and timers, not for the CPU, and the tolerance is wide. This
 * test therefore finds a stall or a collapsed window, but measures nothing; {@code benchmarks/lab/narrow} does that.
 * {@code -Dscenario=TEXT} selects the scenarios whose name contains the text.
 */
@Tag("slow")
@Timeout(120)
class LinuxDifferentialNamespaceTest {
    private static final double TOLERATED_FACTOR = 1.4;
    private static final long TOLERATED_MILLIS = 300;

    /**
     * The number of runs of which the shortest time counts. A thread that is scheduled late looks like a queue on the
     * path, and ends the slow start of either stack. That only ever adds time, whereas a fault shows in every run.
     */
    private static final int MAX_RUNS = 4;

    /** The implementations of the client and of the server. */
    private enum Pairing {
        LINUX_TO_LINUX,
        DUNLIN_TO_LINUX,
        LINUX_TO_DUNLIN,
        DUNLIN_TO_DUNLIN;

        Trial prepare(NamespaceLab lab, Conditions conditions) throws IOException {
            return new Trial(
                    conditions,
                    host(lab, name().startsWith("LINUX"), "client", "10.0.0.1"),
                    host(lab, name().endsWith("LINUX"), "server", "10.0.0.2"));
        }

        private Host host(NamespaceLab lab, boolean isLinux, String role, String address) throws IOException {
            return isLinux
                    ? Host.linux(lab, role + "-" + name(), IpAddress.parse(address))
                    : Host.dunlin(role + "-" + name(), IpAddress.parse(address));
        }
    }

    @BeforeAll
    static void requireNamespaces() {
        NamespaceLab.obstacle().ifPresent(reason -> abort(reason));
    }

    static Stream<Scenario> scenarios() {
        return Stream.concat(TrafficScenarios.all().stream(), LifecycleScenarios.all().stream())
                .filter(scenario -> scenario.toString().contains(System.getProperty("scenario", "")));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void anApplicationSeesWhatItSeesOnLinux(Scenario scenario) throws Exception {
        var shortest = new TreeMap<String, Map<Pairing, Long>>();
        int runs = 0;
        do {
            Map<Pairing, Trial> trials = run(scenario);
            List<String> expected = Objects.requireNonNull(trials.get(Pairing.LINUX_TO_LINUX)).transcript;
            assertThat(expected).as("%s on Linux", scenario).endsWith("the scenario: done");
            trials.forEach((pairing, trial) -> {
                assertThat(trial.transcript).as("%s, %s", scenario, pairing).isEqualTo(expected);
                trial.millis.forEach((step, millis) ->
                        shortest.computeIfAbsent(step, _ -> new TreeMap<>()).merge(pairing, millis, Math::min));
            });
            System.out.println(scenario + ": " + shortest);
        } while (++runs < MAX_RUNS && !areComparable(shortest));
        assertThat(areComparable(shortest))
                .as("%s, in milliseconds: %s", scenario, shortest)
                .isTrue();
    }

    private static boolean areComparable(Map<String, Map<Pairing, Long>> steps) {
        return steps.values().stream()
                .allMatch(millis -> Collections.max(millis.values())
                        < Objects.requireNonNull(millis.get(Pairing.LINUX_TO_LINUX)) * TOLERATED_FACTOR
                                + TOLERATED_MILLIS);
    }

    private static Map<Pairing, Trial> run(Scenario scenario) throws Exception {
        var trials = new EnumMap<Pairing, Trial>(Pairing.class);
        try (var lab = new NamespaceLab(Host.MTU)) {
            try {
                for (Pairing pairing : Pairing.values()) {
                    trials.put(pairing, pairing.prepare(lab, scenario.conditions()));
                }
                var running = new ArrayList<Future<?>>();
                for (Trial trial : trials.values()) {
                    running.add(Trial.start(() -> trial.attempt(
                            "the scenario", () -> scenario.script().run(trial))));
                }
                for (Future<?> each : running) {
                    each.get();
                }
            } finally {
                for (Trial trial : trials.values()) {
                    trial.close();
                }
            }
        }
        return trials;
    }
}
