package io.dunlin.swarm.tasks.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.scheduler.plan.TaskCounts;
import io.dunlin.swarm.scheduler.plan.TaskPlanner;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.tasks.SteppedSwarm;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Jobs, and tasks that may run only once. */
class JobsTest {
    private static final TaskSpec JOB = TaskSpec.program("job").restart(TaskSpec.Restart.ON_FAILURE);
    private static final TaskSpec ONCE = TaskSpec.program("once").restart(TaskSpec.Restart.NONE);

    private final ScriptedAgents agents = new ScriptedAgents();
    private final SteppedSwarm swarm = agents.swarm;

    private List<TaskEntry> running() {
        agents.run(3);
        return agents.wanted().stream()
                .filter(task -> task.phase() == TaskPhase.RUNNING)
                .toList();
    }

    private void remove(String node) {
        swarm.commit(swarm.leader, new Command.RemoveNode(agents.member(node).node(), false));
    }

    @Test
    void aGlobalServiceWithFinishedSlotsCanBecomeAReplicatedOne() {
        swarm.createService(ONCE, Replicas.onEveryNode());
        assertThat(running()).hasSize(3);
        swarm.updateService(ONCE, Replicas.of(5));
        assertThat(running()).extracting(TaskEntry::slot).contains(1, 2, 3, 4);
    }

    @Test
    void aReplicatedJobRunsItsCompletionsAFewAtATimeAndAgainWhenForced() {
        Replicas replicas = Replicas.job(5).maxConcurrent(2);
        swarm.createService(JOB, replicas);
        for (int batch : new int[] {2, 2, 1, 0}) {
            assertThat(running()).hasSize(batch).allSatisfy(task -> agents.exit(task, 0));
        }
        remove("x");
        agents.restartLeader();
        assertThat(running()).isEmpty();
        assertThat(agents.counts()).isEqualTo(new TaskCounts(5, 5));

        swarm.updateService(JOB, Replicas.job(6).maxConcurrent(2));
        assertThat(running()).extracting(TaskEntry::slot).containsExactly(6);

        swarm.updateService(JOB.again(), replicas);
        assertThat(agents.counts()).isEqualTo(new TaskCounts(5, 0));
        assertThat(running()).extracting(TaskEntry::slot).containsExactly(1, 2);
    }

    @Test
    void aGlobalJobRunsOnceOnEachNodeIncludingOneThatJoinsLater() {
        swarm.createService(JOB, Replicas.globalJob());
        assertThat(running()).hasSize(3).allSatisfy(task -> agents.exit(task, 0));
        agents.setAvailability("x", Availability.DRAIN);
        assertThat(running()).isEmpty();
        agents.setAvailability("x", Availability.ACTIVE);

        agents.nodes.put("w", swarm.join("w", Role.WORKER));
        agents.setUp("w", true);
        agents.report("w", ScriptedAgents.CAPACITY);
        assertThat(running()).extracting(agents::node).containsExactly("w");
        assertThat(agents.counts()).isEqualTo(new TaskCounts(4, 3));
    }

    @Test
    void aTaskThatHasFailedForGoodIsNeitherACompletionNorRunAgain() {
        swarm.createService(ONCE, Replicas.job(2).maxConcurrent(1));
        agents.exit(running().getFirst(), 1);
        agents.exit(running().getFirst(), 0);
        assertThat(running()).isEmpty();
        assertThat(agents.counts()).isEqualTo(new TaskCounts(2, 1));
    }

    @Test
    void aRunOnceTaskIsNotReplacedAfterADrainALossOrARemoval() {
        swarm.createService(ONCE, Replicas.of(2));
        List<TaskEntry> tasks = running();
        String lost = agents.node(tasks.getLast());
        agents.setAvailability(agents.node(tasks.getFirst()), Availability.DRAIN);
        agents.setUp(lost, false);
        agents.run(15);
        assertThat(running()).containsExactly(tasks.getLast());
        remove(lost);
        agents.restartLeader();
        assertThat(running()).isEmpty();
        var job = new ParsedService(swarm.service());
        assertThat(swarm.read(state -> TaskPlanner.preview(state, List.of(job), Set.of(), 0))
                        .waiting()
                        .values())
                .singleElement()
                .asString()
                .startsWith("2 of 2 tasks have ended");

        swarm.updateService(ONCE, Replicas.of(0));
        agents.run(1);
        swarm.updateService(ONCE, Replicas.of(1));
        assertThat(running()).hasSize(1);
    }

    @Test
    void aRunOnceTaskThatItsNodeNeverAcknowledgedRunsElsewhere() {
        swarm.createService(ONCE, Replicas.of(1));
        agents.round();
        String lost = agents.nodesInUse().getFirst();
        agents.setUp(lost, false);
        agents.run(15);
        assertThat(running()).singleElement().extracting(agents::node).isNotEqualTo(lost);
    }
}
