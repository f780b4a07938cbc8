package io.dunlin.interop.services;

import io.dunlin.interop.lab.Lab;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A {@link Scenario} with the agent's default timers, and pauses of up to a minute. */
@Tag("slow")
class LongServiceDifferentialNamespaceTest {
    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void noCallToTheOnlyBackendFailsOnlyUnderTheAgent() throws Exception {
        compare(1);
    }

    @Test
    void noCallToThreeBackendsFailsOnlyUnderTheAgent() throws Exception {
        compare(3);
    }

    private void compare(int backends) throws Exception {
        try (var scenario = new Scenario(lab, backends, "")) {
            scenario.run(
                    () -> scenario.pause(List.of(scenario.anyBackend()), 60),
                    () -> scenario.pause(scenario.allBackends(), scenario.between(5, 30)),
                    () -> scenario.pause(List.of(scenario.client()), scenario.between(25, 60)),
                    () -> scenario.startClientEarlyInPause(scenario.between(5, 20)),
                    () -> scenario.startClientLateInPause(5),
                    () -> scenario.overload(scenario.anyBackend(), 40),
                    () -> scenario.overload(scenario.client(), 30),
                    () -> scenario.bursts(1, 0),
                    () -> scenario.bursts(5, 1),
                    scenario::replaceBackend);
        }
    }
}
