package io.dunlin.node.edge.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.Backend.State;
import io.dunlin.node.ServiceStatus.BackendStatus;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class SctpTargetsTest {
    private static final int PORT = 5001;
    private static final Target ONE = new Target(IpAddress.parse("10.0.0.1"), PORT);
    private static final Target TWO = new Target(IpAddress.parse("10.0.0.2"), PORT);
    private static final Target THREE = new Target(IpAddress.parse("10.0.0.3"), PORT);

    private static BackendStatus backend(Target target, String node, int weight, State state) {
        return new BackendStatus("b" + target.address(), node, List.of(target.address()), weight, state, 0);
    }

    private static SctpTargets targets(boolean prefersLocal, BackendStatus... backends) {
        return SctpTargets.of(
                List.of(backends), prefersLocal, backend -> backend.node().equals("here"), PORT);
    }

    @Test
    void newAssociationsUseWeightedRoundRobin() {
        SctpTargets targets =
                targets(false, backend(ONE, "here", 20, State.HEALTHY), backend(TWO, "there", 10, State.HEALTHY));
        assertThat(targets.next()).containsExactly(ONE, TWO, ONE);
    }

    /** A local backend that starts later gets the new associations, and existing ones are not aborted. */
    @Test
    void associationsWithOtherHostsOutliveALocalBackendsStart() {
        SctpTargets targets =
                targets(true, backend(ONE, "here", 1, State.HEALTHY), backend(TWO, "there", 1, State.HEALTHY));
        assertThat(targets.next()).containsExactly(ONE);
        assertThat(targets.kept()).containsExactlyInAnyOrder(ONE, TWO);
    }

    @Test
    void drainedBackendsKeepTheirAssociationsAndFailedOnesDoNot() {
        SctpTargets targets = targets(
                true,
                backend(ONE, "here", 1, State.DRAINING),
                backend(TWO, "there", 1, State.DRAINING),
                backend(THREE, "there", 1, State.UNHEALTHY));
        assertThat(targets.next()).isEmpty();
        assertThat(targets.kept()).containsExactlyInAnyOrder(ONE, TWO);
    }
}
