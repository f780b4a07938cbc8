package io.dunlin.swarm.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Role;
import io.dunlin.swarm.tasks.SteppedSwarm;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RequestedRotationsTest {
    private final SteppedSwarm swarm = new SteppedSwarm();
    private int count;
    private RequestedRotations rotations = newLeader();

    private RequestedRotations newLeader() {
        return new RequestedRotations(swarm.leader, swarm.host.clock(), () -> count++);
    }

    private void remove(String name) {
        swarm.commit(
                swarm.leader,
                new Command.RemoveNode(swarm.join(name, Role.WORKER).node(), true));
    }

    private int countAfter(int seconds) {
        swarm.time.advance(Duration.ofSeconds(seconds));
        var _ = rotations.rotateIfDue();
        return count;
    }

    @Test
    void aRemovalRotatesTheKeysAtOnceAndAgainAfterAMinute() {
        assertThat(countAfter(1)).isZero();
        remove("b");
        assertThat(countAfter(0)).isEqualTo(1);
        assertThat(countAfter(59)).isEqualTo(1);
        assertThat(countAfter(1)).isEqualTo(2);
        assertThat(countAfter(3600)).isEqualTo(2);
    }

    @Test
    void anotherRemovalPostponesTheSecondRotation() {
        remove("b");
        assertThat(countAfter(0)).isEqualTo(1);
        assertThat(countAfter(59)).isEqualTo(1);
        remove("c");
        assertThat(countAfter(0)).isEqualTo(2);
        assertThat(countAfter(59)).isEqualTo(2);
        assertThat(countAfter(1)).isEqualTo(3);
    }

    @Test
    void theSecondRotationSurvivesALeaderChange() {
        remove("b");
        assertThat(countAfter(0)).isEqualTo(1);
        rotations = newLeader();
        assertThat(countAfter(60)).isEqualTo(2);
        assertThat(countAfter(60)).as("the new leader repeats it once").isEqualTo(3);
        assertThat(countAfter(3600)).isEqualTo(3);
    }
}
