package io.dunlin.interop.services;

import static org.junit.jupiter.api.Assumptions.abort;

import io.dunlin.interop.lab.CpuQuota;
import io.dunlin.interop.lab.Lab;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A short {@link Scenario}, with a grace period that a short pause outlasts. */
@Tag("slow")
class ServiceDifferentialNamespaceTest {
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

    /** Without control groups, the scenarios leave out their overloads. This reports that part as skipped. */
    @Test
    void theEventsIncludeCpuQuotas() {
        CpuQuota.obstacle().ifPresent(reason -> abort("no control group for CPU quotas: " + reason));
    }

    private void compare(int backends) throws Exception {
        try (var scenario = new Scenario(lab, backends, ",grace-period=2s,wait=90s")) {
            scenario.run(
                    () -> scenario.startClientLateInPause(5),
                    () -> scenario.pause(List.of(scenario.client()), scenario.between(2, 4)),
                    () -> scenario.overload(scenario.anyBackend(), 6),
                    () -> scenario.bursts(1, 1),
                    scenario::replaceBackend);
        }
    }
}
