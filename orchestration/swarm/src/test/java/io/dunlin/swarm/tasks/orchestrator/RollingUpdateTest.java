package io.dunlin.swarm.tasks.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.cluster.state.TaskDetails;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.UpdatePolicy.FailureAction;
import io.dunlin.swarm.UpdateStatus.State;
import io.dunlin.swarm.service.UpdateProgress;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.swarm.service.stored.Rollouts;
import io.dunlin.swarm.tasks.SteppedSwarm;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class RollingUpdateTest {
    private final ScriptedAgents agents = new ScriptedAgents();
    private final SteppedSwarm swarm = agents.swarm;

    private void update(String program, Replicas replicas) {
        swarm.createService(TaskSpec.program("v1"), replicas);
        agents.run(10);
        swarm.updateService(TaskSpec.program(program), replicas);
    }

    private static Replicas three(UpdatePolicy policy) {
        return Replicas.of(3).update(policy);
    }

    @Test
    void eachBatchIsWatchedAndTheNextUpdateResetsTheStatus() {
        update("v2", Replicas.of(2));
        agents.run(5);
        assertThat(agents.programs()).containsExactly("v2", "v1");
        agents.run(5);
        assertThat(agents.programs()).containsExactly("v2", "v2");
        assertThat(agents.progress().state()).isEqualTo(State.UPDATING);
        agents.run(2);
        assertThat(agents.progress().state()).isEqualTo(State.COMPLETED);
        assertThat(agents.progress().completedMillis() - agents.progress().startedMillis())
                .isBetween(10_000L, 12_000L);
        assertThat(swarm.service().settings().keySet()).noneMatch(key -> key.startsWith(ServiceKeys.EXTENDED_PREFIX));

        swarm.updateService(TaskSpec.program("v2"), Replicas.of(3));
        assertThat(ProgressCodec.update(swarm.service())).isEmpty();
        swarm.updateService(TaskSpec.program("v3"), Replicas.of(3));
        assertThat(agents.progress().state()).isEqualTo(State.UPDATING);
    }

    @Test
    void aCrashBetweenTwoReportsPausesTheUpdateUntilItIsResumed() {
        update("v2", Replicas.of(3));
        agents.run(3);
        agents.report(
                agents.wanted().getFirst(),
                TaskPhase.RUNNING,
                new TaskDetails(1, TaskDetails.Health.NONE, OptionalInt.of(1)));
        agents.run(60);
        agents.restartLeader();
        agents.run(60);
        assertThat(agents.programs()).containsExactly("v2", "v1", "v1");
        assertThat(agents.progress().message())
                .isEqualTo("update paused, because 1 of 3 tasks failed after their update");

        swarm.updateService(TaskSpec.program("v2"), Replicas.of(3));
        agents.run(15);
        assertThat(agents.programs()).containsExactly("v2", "v2", "v2");
        assertThat(agents.progress().state()).isEqualTo(State.COMPLETED);
    }

    @Test
    void aFailureAfterTheMonitorPeriodDoesNotCount() {
        update("v2", three(UpdatePolicy.DEFAULT.failureAction(FailureAction.ROLLBACK)));
        agents.run(8);
        agents.report(agents.wanted().getFirst(), TaskPhase.FAILED, TaskDetails.NONE);
        agents.run(15);
        assertThat(agents.progress().state()).isEqualTo(State.COMPLETED);
    }

    @Test
    void failuresUpToTheRatioAreTolerated() {
        update("broken", Replicas.of(4).update(UpdatePolicy.DEFAULT.maxFailureRatio(0.25)));
        agents.run(30);
        assertThat(agents.programs()).containsExactly("broken", "broken", "v1", "v1");
        assertThat(agents.progress().state()).isEqualTo(State.PAUSED);
    }

    @Test
    void anUpdateThatContinuesSparesTheLastHealthyTaskAndTheNextUpdateRepairsIt() {
        update("broken", three(UpdatePolicy.DEFAULT.failureAction(FailureAction.CONTINUE)));
        agents.run(60);
        assertThat(agents.programs()).containsExactly("broken", "broken", "v1");

        swarm.updateService(TaskSpec.program("v3"), Replicas.of(3));
        agents.run(8);
        assertThat(agents.programs()).containsExactly("v3", "v3", "v1");
        agents.run(10);
        assertThat(agents.progress().state()).isEqualTo(State.COMPLETED);
    }

    @Test
    void aRollbackUsesItsOwnPolicyAndPausesIfItFails() {
        Replicas replicas = Replicas.of(4)
                .update(UpdatePolicy.DEFAULT.parallelism(3).failureAction(FailureAction.ROLLBACK))
                .rollback(UpdatePolicy.DEFAULT.delay(Duration.ofSeconds(20)));
        update("broken", replicas);
        agents.run(15);
        assertThat(agents.progress().state()).isEqualTo(State.ROLLBACK_STARTED);
        assertThat(agents.programs()).containsExactly("v1", "broken", "broken", "v1");

        agents.fails = (_, _) -> true;
        agents.run(60);
        assertThat(agents.progress().state()).isEqualTo(State.ROLLBACK_PAUSED);
        assertThat(Rollouts.rollBack(agents.swarm.service(), UpdateProgress.begin(true, 0)))
                .as("a manual rollback to the failed version")
                .isEmpty();
    }

    @Test
    void tasksThatAreEvictedDuringAPausedUpdateKeepTheirSpecification() {
        update("broken", Replicas.of(3));
        agents.run(2);
        String drained = agents.node(agents.wanted().get(1));
        String lost = agents.node(agents.wanted().get(2));
        agents.setAvailability(drained, Availability.DRAIN);
        agents.setUp(lost, false);
        agents.run(20);
        assertThat(agents.programs()).endsWith("broken", "v1", "v1");
        assertThat(agents.wanted())
                .filteredOn(TaskEntry::isRunning)
                .extracting(agents::node)
                .hasSize(2)
                .doesNotContain(drained, lost);
    }

    @Test
    void theOldTaskOfAPausedStartFirstUpdateIsReplacedWhenItsNodeIsLost() {
        update("broken", Replicas.of(1).update(UpdatePolicy.DEFAULT.startFirst(true)));
        agents.run(5);
        String lost = agents.node(agents.wanted().getLast());
        agents.setUp(lost, false);
        agents.run(25);
        assertThat(agents.programs()).containsExactly("broken", "v1");
        assertThat(agents.nodesInUse()).doesNotContain(lost);
    }

    @Test
    void scalingDownDuringABadUpdateRemovesTheFailingTask() {
        update("broken", Replicas.of(2));
        agents.run(2);
        swarm.updateService(TaskSpec.program("broken"), Replicas.of(1).update(UpdatePolicy.DEFAULT.startFirst(true)));
        agents.run(10);
        assertThat(agents.wanted()).filteredOn(TaskEntry::isRunning).hasSize(1);
        assertThat(agents.progress().state()).isEqualTo(State.PAUSED);
    }
}
