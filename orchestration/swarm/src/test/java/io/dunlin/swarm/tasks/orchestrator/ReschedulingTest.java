package io.dunlin.swarm.tasks.orchestrator;

import static io.dunlin.swarm.tasks.orchestrator.ScriptedAgents.CAPACITY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Roster;
import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.TaskDetails;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.scheduler.TaskKinds;
import io.dunlin.swarm.tasks.SteppedSwarm;
import io.dunlin.swarm.tasks.supervisor.CrashLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReschedulingTest {
    private static final TaskSpec V1 = TaskSpec.program("v1");

    private final ScriptedAgents agents = new ScriptedAgents();
    private final SteppedSwarm swarm = agents.swarm;

    private void create(TaskSpec spec, Replicas replicas) {
        swarm.createService(spec, replicas);
        agents.run(10);
    }

    private String firstNode() {
        return agents.node(agents.wanted().getFirst());
    }

    @Test
    void aTaskThatFailsOnOneNodeMovesAndTakesItsAttemptsAlong() {
        agents.fails = (_, node) -> node.equals("x");
        create(V1, Replicas.of(3));
        assertThat(agents.nodesInUse()).hasSize(3).doesNotContain("x");
        assertThat(agents.wanted()).extracting(TaskEntry::attempts).containsExactlyInAnyOrder(0, 0, 3);
    }

    @Test
    void aCrashLoopLastsAfterAMoveUntilTheNewTaskIsStable() {
        agents.fails = (_, node) -> node.equals("x");
        create(V1, Replicas.of(3));
        assertThat(looping()).extracting(TaskEntry::attempts).containsExactly(3);
        agents.run(60);
        assertThat(looping()).isEmpty();
    }

    private List<TaskEntry> looping() {
        return agents.wanted().stream()
                .filter(swarm.read(
                        state -> CrashLoop.looping(state, swarm.host.clock().millis())))
                .toList();
    }

    @Test
    void aNodeWithAFullDiskKeepsItsRunningTaskUntilAnUpdateMovesIt() {
        create(V1, Replicas.of(3));
        agents.fillDisk("x");
        agents.run(60);
        assertThat(agents.nodesInUse()).containsExactly("x", "y", "z");

        swarm.updateService(TaskSpec.program("v2"), Replicas.of(3));
        agents.run(60);
        assertThat(agents.programs()).containsExactly("v2", "v2", "v2");
        assertThat(agents.nodesInUse()).doesNotContain("x");
        assertThat(agents.progress().isCompleted()).isTrue();
    }

    @Test
    void aGlobalTaskOnAFullDiskIsNotStoppedForAnUpdate() {
        create(V1, Replicas.onEveryNode());
        agents.fillDisk("x");
        swarm.updateService(TaskSpec.program("v2"), Replicas.onEveryNode());
        agents.run(60);
        assertThat(agents.programs()).containsExactly("v1", "v2", "v2");

        agents.report("x", ScriptedAgents.CAPACITY);
        agents.run(60);
        assertThat(agents.programs()).containsExactly("v2", "v2", "v2");
    }

    @Test
    void aTaskThatMeetsAFullDiskMovesBeforeItHasStarted() {
        swarm.createService(V1, Replicas.of(1));
        agents.round();
        String first = firstNode();
        agents.report(agents.wanted().getFirst(), TaskPhase.STARTING, TaskDetails.NONE);
        agents.fillDisk(first);
        agents.run(5);
        assertThat(agents.nodesInUse()).hasSize(1).doesNotContain(first);
        assertThat(agents.log).anyMatch(line -> line.endsWith("because its old node cannot write its files"));
    }

    @Test
    void theManagerLogsAndCountsEachFailureAndLogsEachMove() {
        agents.fails = (_, node) -> node.equals("x");
        create(V1, Replicas.of(3));
        assertThat(agents.failures()).isEqualTo(3);
        assertThat(agents.log)
                .filteredOn(line -> line.endsWith("on node x has failed: exit code 1"))
                .hasSize(3);
        assertThat(agents.log)
                .filteredOn(line -> line.contains(" moves "))
                .singleElement()
                .asString()
                .matches("task web\\.\\d \\(\\w+\\) moves from node x to node [yz] after its failures");

        agents.log.clear();
        agents.fails = (_, _) -> false;
        agents.restartLeader();
        agents.setUp("y", false);
        agents.run(120);
        assertThat(agents.log)
                .isNotEmpty()
                .allMatch(line -> line.matches(".* moves from node y .*, because its old node is down"));
    }

    @Test
    void aTaskThatFailsEverywhereTriesEachNodeAndThenRarelyMoves() {
        create(TaskSpec.program("broken"), Replicas.of(1));
        assertThat(agents.ended()).isEqualTo(2);
        agents.run(40);
        assertThat(agents.ended())
                .as("moves within 48 failures on the last node")
                .isEqualTo(2);
        agents.run(10);
        assertThat(agents.ended()).isEqualTo(3);
    }

    @Test
    void theReplacementOfALostTaskMovesOnIfItFails() {
        create(V1, Replicas.of(1));
        agents.setUp(firstNode(), false);
        agents.fails = (_, _) -> agents.ended() == 0;
        agents.run(25);
        assertThat(agents.wanted()).singleElement().matches(task -> task.isRunning() && task.attempts() == 3);
    }

    @Test
    void aBusyNodeKeepsItsTasksWhileItAcknowledgesAnyOfThem() {
        swarm.createService(V1, Replicas.of(6).constraint("node.hostname==x"));
        agents.round();
        swarm.updateService(V1, Replicas.of(6));
        for (TaskEntry task : agents.wanted().subList(0, 3)) {
            swarm.time.advance(Duration.ofSeconds(20));
            agents.report(task, TaskPhase.STARTING, task.details());
            agents.round();
        }
        assertThat(agents.nodesInUse()).hasSize(6).containsOnly("x");
        swarm.time.advance(Duration.ofSeconds(31));
        agents.round();
        assertThat(agents.nodesInUse())
                .as("the overdue tasks are withdrawn first")
                .containsExactly("x", "x", "x");
        agents.round();
        assertThat(agents.nodesInUse()).containsAnyOf("y", "z");
    }

    @Test
    void aLargeSwarmWaitsFifteenSecondsLongerForASilentNode() {
        for (int i = 0; i < Roster.LARGE_SWARM; i++) {
            agents.nodes.put("idle" + i, swarm.join("idle" + i, Role.WORKER));
            agents.setUp("idle" + i, true);
        }
        create(V1, Replicas.of(3));
        agents.setUp("x", false);
        agents.run(29);
        assertThat(agents.nodesInUse()).containsExactly("x", "y", "z");
        agents.run(3);
        assertThat(agents.nodesInUse()).hasSize(3).doesNotContain("x");
    }

    @Test
    void aMoveDoesNotCutTheRestartDelayShort() {
        create(TaskSpec.program("broken").set(TaskOption.RESTART_DELAY, Duration.ofSeconds(30)), Replicas.of(1));
        TaskEntry task = agents.wanted().getFirst();
        agents.round();
        swarm.time.advance(Duration.ofSeconds(28));
        agents.round();
        assertThat(agents.wanted()).containsExactly(task);
        swarm.time.advance(Duration.ofSeconds(1));
        agents.round();
        assertThat(agents.wanted()).isEmpty();
    }

    @Test
    void aTaskWhoseEngineIsGoneIsReplacedWithoutWaitingForIt() {
        create(V1, Replicas.of(1));
        agents.report(firstNode(), new NodeCapacity(List.of(), CAPACITY.resources()));
        agents.round();
        assertThat(agents.nodesInUse()).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aDrainStopsATaskBeforeItsReplacementStartsInTheSameSlot() {
        create(V1, Replicas.of(3));
        agents.setUp(firstNode(), false);
        agents.setUp(agents.node(agents.wanted().get(1)), false);
        swarm.updateService(V1, Replicas.of(1));
        agents.run(5);
        agents.nodes.keySet().forEach(node -> agents.setUp(node, true));
        agents.run(10);
        TaskEntry old = agents.wanted().getFirst();

        agents.setAvailability(agents.node(old), Availability.DRAIN);
        agents.round();
        agents.report(old, TaskPhase.ENDING, old.details());
        swarm.time.advance(Duration.ofMinutes(5));
        agents.round();
        assertThat(agents.wanted()).isEmpty();
        agents.run(1);
        assertThat(agents.wanted()).singleElement().matches(task -> task.slot() == old.slot() && task.isRunning());
    }

    @Test
    void aDrainKeepsOneTaskServingUntilAnotherHasMoved() {
        create(V1, Replicas.of(3).constraint("node.hostname==x"));
        swarm.updateService(V1, Replicas.of(3));
        agents.setAvailability("x", Availability.DRAIN);
        agents.round();
        agents.round();
        assertThat(agents.nodesInUse()).containsExactly("x");
        agents.run(2);
        assertThat(agents.nodesInUse()).hasSize(3).doesNotContain("x");
    }

    @Test
    void aConstraintThatLeadsToBrokenNodesSparesTheLastHealthyTask() {
        agents.fails = (_, node) -> node.equals("y");
        create(V1, Replicas.of(3).constraint("node.hostname==x"));
        swarm.updateService(V1, Replicas.of(3).constraint("node.hostname==y"));
        agents.run(60);
        assertThat(agents.nodesInUse()).containsExactly("x", "y", "y");
        agents.fails = (_, _) -> false;
        agents.run(10);
        assertThat(agents.nodesInUse()).containsExactly("y", "y", "y");
    }

    private void shutDownCluster() {
        create(V1, Replicas.of(6));
        agents.nodes.keySet().forEach(node -> agents.report(node, new NodeCapacity(List.of(), Resources.NONE)));
        agents.run(2);
        agents.nodes.keySet().forEach(node -> agents.setUp(node, false));
        agents.restartLeader();
    }

    private void boot(String node) {
        agents.setUp(node, true);
        agents.report(node, CAPACITY);
    }

    @Test
    void afterAClusterRestartEachHostGetsItsShareAndALateOneIsNotAwaitedForEver() {
        shutDownCluster();
        boot("x");
        agents.run(20);
        assertThat(agents.nodesInUse()).containsExactly("x", "x");
        boot("y");
        agents.run(20);
        assertThat(agents.nodesInUse()).containsExactly("x", "x", "y", "y");
        agents.run(10);
        assertThat(agents.nodesInUse()).containsExactly("x", "x", "x", "y", "y", "y");
    }

    @Test
    void afterAPowerFailureHostsKeepTheirTasks() {
        create(V1, Replicas.of(3));
        agents.setUp("y", false);
        agents.setUp("z", false);
        agents.restartLeader();
        agents.run(40);
        assertThat(agents.nodesInUse()).containsExactly("x", "y", "z");
    }

    @Test
    void aNodeThatAnnouncesARestartHasAMinuteToReturn() {
        create(V1, Replicas.of(3));
        agents.report("x", new NodeCapacity(List.of(TaskSpec.PROGRAM, TaskKinds.RESTARTING), CAPACITY.resources()));
        agents.setUp("x", false);
        agents.run(55);
        assertThat(agents.nodesInUse()).containsExactly("x", "y", "z");
        agents.run(10);
        assertThat(agents.nodesInUse()).hasSize(3).doesNotContain("x");
    }

    @Test
    void constraintsMatchTheHostsDescription() {
        var description = new NodeDescription("db-host", "linux", "x86_64", new TreeMap<>(Map.of("disk", "ssd")));
        agents.report("y", new NodeCapacity(CAPACITY.kinds(), CAPACITY.resources(), description));
        swarm.createService(V1, Replicas.onEveryNode());
        for (String constraint : List.of(
                "node.hostname==db-host",
                "node.hostname==y",
                "node.platform.os==Linux",
                "node.platform.arch==amd64",
                "node.platform.arch==x86_64",
                "engine.labels.disk==ssd")) {
            swarm.updateService(V1, Replicas.onEveryNode().constraint(constraint));
            agents.run(1);
            assertThat(agents.nodesInUse()).as(constraint).containsExactly("y");
            swarm.updateService(V1, Replicas.onEveryNode().constraint(constraint.replace("==", "!=")));
            agents.run(1);
            assertThat(agents.nodesInUse()).as("not " + constraint).containsExactly("x", "z");
        }
    }

    private void shutDown(String node) {
        agents.report(node, new NodeCapacity(List.of(), Resources.NONE));
        agents.run(5);
        agents.setUp(node, false);
    }

    /** The last host cannot report its shutdown, because the managers have lost their quorum by then. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hostsThatShutDownOneAfterAnotherDoNotLeaveEveryReplicaToTheLast(boolean isStartFirst) {
        create(V1, Replicas.of(6).update(UpdatePolicy.DEFAULT.startFirst(isStartFirst)));
        shutDown("x");
        assertThat(agents.nodesInUse()).hasSize(6);
        shutDown("y");
        agents.setUp("z", false);

        agents.restartLeader();
        for (String node : List.of("z", "y", "x")) {
            boot(node);
            agents.run(10);
        }
        assertThat(agents.nodesInUse()).hasSize(6).contains("x", "y", "z");
    }

    @Test
    void replicasWaitAMinuteForHostsThatHaveShutDownTogether() {
        create(V1, Replicas.of(6));
        shutDown("x");
        shutDown("y");
        agents.run(50);
        assertThat(agents.nodesInUse()).containsExactly("z", "z", "z");
        agents.run(10);
        assertThat(agents.nodesInUse()).hasSize(6).containsOnly("z");
    }

    @Test
    void aHostThatShutDownLongAgoDelaysNoRescheduling() {
        create(V1, Replicas.of(6));
        shutDown("x");
        swarm.time.advance(Duration.ofMinutes(5));
        agents.run(5);
        shutDown("y");
        assertThat(agents.nodesInUse()).hasSize(6).containsOnly("z");
    }

    @Test
    void theOnlyReplicaDoesNotWaitForItsHost() {
        create(V1, Replicas.of(1));
        shutDown(agents.nodesInUse().getFirst());
        String second = agents.nodesInUse().getFirst();
        shutDown(second);
        assertThat(agents.nodesInUse()).hasSize(1).doesNotContain(second);
    }
}
