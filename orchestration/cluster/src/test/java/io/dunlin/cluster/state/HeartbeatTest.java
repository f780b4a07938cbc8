package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests format level 9 in the state machine. */
class HeartbeatTest {
    private static final Duration PERIOD = Duration.ofSeconds(30);

    private final ExtendedSwarm swarm = new ExtendedSwarm(ClusterState.VERIFIED_LEVEL);

    @Test
    void theHeartbeatNeedsItsFormatLevelAndSurvivesASnapshot() {
        swarm.assertRejected(new Command.SetHeartbeat(PERIOD), Outcome.Reason.TOO_NEW, "needs format level 9");
        assertThat(StateData.read(swarm.state.toBytes()).heartbeat).hasSeconds(5);
        swarm.commit(new Command.RaiseLevel(ClusterState.HEARTBEAT_LEVEL));
        swarm.commit(new Command.SetHeartbeat(PERIOD));
        assertThat(StateData.read(swarm.state.toBytes()).heartbeat).isEqualTo(PERIOD);
    }

    @Test
    void nodesFindThePeriodInTheirViews() {
        swarm.commit(new Command.RaiseLevel(ClusterState.HEARTBEAT_LEVEL));
        swarm.commit(new Command.SetHeartbeat(PERIOD));
        assertThat(NodeView.read(swarm.view("w1").toBytes()).heartbeat()).contains(PERIOD);
    }

    @Test
    void aPeriodOutOfRangeIsRefused() {
        for (Duration period : List.of(Duration.ofMillis(99), Duration.ofMinutes(21))) {
            assertThatThrownBy(() -> new Command.SetHeartbeat(period)).hasMessageEndingWith("expected 100ms to 20m");
        }
    }
}
