package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that managers recover from failures automatically. The simulation restarts only the hosts that it has killed.
 */
class SupervisorTest {
    private final List<Outcome> outcomes = new ArrayList<>();

    private void create(SimulatedManagers managers, String network) {
        managers.operator.ask(new Command.CreateNetwork(NetworkEntry.of(network, network)), outcomes::add);
    }

    private SimulatedManagers withNetwork(int size) {
        var managers = new SimulatedManagers(size, size);
        managers.initSwarm(0);
        create(managers, "stored");
        managers.until(() -> outcomes.size() == 1);
        managers.run(Duration.ofSeconds(5));
        return managers;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void changesResumeSoonAfterTheDisksHaveRoomAgain(int size) {
        SimulatedManagers managers = withNetwork(size);
        managers.hosts.values().forEach(host -> host.disk.isFull = true);
        create(managers, "later");
        managers.run(Duration.ofMinutes(10));
        assertThat(outcomes).hasSize(1);
        assertThat(managers.consensus("m0").stoppedBy())
                .hasValue("it cannot write to its disk: No space left on device");
        assertThat(managers.consensus("m0").leader()).isEmpty();
        assertThat(managers.consensus("m0").state().network("stored")).isPresent();

        managers.hosts.values().forEach(host -> host.disk.isFull = false);
        managers.run(Duration.ofSeconds(10)); // five seconds on a host's clock
        assertThat(outcomes).containsExactly(Outcome.DONE, Outcome.DONE);
        for (String id : managers.hosts.keySet()) {
            assertThat(managers.consensus(id).stoppedBy()).isEmpty();
        }
        assertThat(managers.kills).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void managersThatStartOnFullDisksServeWhatTheyHaveStored(int size) {
        SimulatedManagers managers = withNetwork(size);
        for (SimulatedManagers.Host host : managers.hosts.values()) {
            host.disk.sync();
            host.disk.isFull = true;
            host.kill(Duration.ZERO);
        }
        managers.run(Duration.ofSeconds(1));
        for (String id : managers.hosts.keySet()) {
            assertThat(managers.consensus(id).state().network("stored")).isPresent();
        }
    }

    @Test
    void aListenerThatThrowsIsReportedAndTheChangeIsStillAnswered() {
        SimulatedManagers managers = withNetwork(1);
        managers.host("m0").listener = _ -> {
            throw new IllegalStateException("a password");
        };
        create(managers, "later");
        managers.run(Duration.ofSeconds(1));
        assertThat(outcomes).containsExactly(Outcome.DONE, Outcome.DONE);
        assertThat(managers.consensus("m0").internalError().orElseThrow())
                .contains("announcing a change", "IllegalStateException at SupervisorTest.java")
                .doesNotContain("a password");
        managers.run(Duration.ofMinutes(11));
        assertThat(managers.consensus("m0").internalError()).isEmpty();
    }

    @Test
    @SuppressWarnings("NullAway") // The null stands for any bug in a command.
    void aRequestThatThrowsWhenAppliedIsRefusedAndReported() {
        var errors = new InternalErrors(() -> 0);
        var request = new Request("m0", Long.MAX_VALUE, 0, 0, new Command.RemoveService(null));
        assertThat(ReplicatedState.apply(withNetwork(1).consensus("m0").state(), request, errors))
                .isInstanceOf(Outcome.Rejected.class);
        assertThat(errors.recent().orElseThrow()).contains("applying RemoveService", "NullPointerException");
    }

    @Test
    void theStateIsRebuiltFromTheDiskAfterAnError() {
        SimulatedManagers managers = withNetwork(1);
        SimulatedManagers.Host host = managers.host("m0");
        ClusterState before = managers.consensus("m0").state();
        host.listener = _ -> {
            host.listener = _ -> {};
            throw new OutOfMemoryError();
        };
        create(managers, "later");
        managers.until(() -> outcomes.size() == 2);
        assertThat(outcomes).containsOnly(Outcome.DONE);
        assertThat(managers.consensus("m0").state()).isNotSameAs(before);
        assertThat(managers.consensus("m0").internalError().orElseThrow()).contains("OutOfMemoryError");
    }
}
