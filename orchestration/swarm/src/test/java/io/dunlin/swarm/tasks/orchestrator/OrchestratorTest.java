package io.dunlin.swarm.tasks.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.LeaderRounds;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.Roster;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.Scope;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.cluster.state.TemporaryNodes;
import io.dunlin.cluster.state.TokenEntry;
import io.dunlin.node.Problem;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.SteppedSwarm;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the orchestrator round by round on virtual time. The test simulates gossip and the agents of three nodes. */
class OrchestratorTest {
    private static final TaskSpec V1 = TaskSpec.program("v1");
    private static final TaskSpec V2 = TaskSpec.program("v2");

    /** The simulated agents report every task with this specification as failed. */
    private static final TaskSpec BROKEN = TaskSpec.program("broken");

    private final SteppedSwarm swarm = new SteppedSwarm();
    private final MemoryClusterMember b = swarm.join("b", Role.WORKER);
    private final MemoryClusterMember c = swarm.join("c", Role.WORKER);
    private final List<MemoryClusterMember> agents = new ArrayList<>(List.of(swarm.leader, b, c));
    private final Set<String> gossipMembers = new HashSet<>(Set.of("b", "c"));
    private final List<String> log = new ArrayList<>();
    private Orchestrator orchestrator = orchestrator(swarm.leader, swarm.host);

    /** Called by the dependency that a test has made faulty. */
    private Runnable fault = () -> {};

    private Orchestrator orchestrator(MemoryClusterMember member, Host host) {
        return new Orchestrator(member, host, () -> gossipMembers, log::add);
    }

    private void reportCapacity(MemoryClusterMember agent) {
        var capacity = new NodeCapacity(List.of(TaskSpec.PROGRAM), Resources.NONE);
        swarm.commit(agent, new Command.ReportCapacity(agent.node(), capacity));
    }

    private void create(Replicas replicas) {
        agents.forEach(this::reportCapacity);
        swarm.createService(V1, replicas);
    }

    private void round() {
        orchestrator.lostNodes().runRound();
        var _ = orchestrator.runRound();
    }

    private void runAgents() {
        for (MemoryClusterMember agent : agents) {
            for (TaskEntry task : swarm.tasks()) {
                TaskPhase started = TaskCodec.read(task.run()).equals(BROKEN) ? TaskPhase.FAILED : TaskPhase.RUNNING;
                TaskPhase phase = task.isWanted() ? started : TaskPhase.ENDED;
                if (task.node().equals(agent.node()) && task.phase() != phase) {
                    var report = new TaskReport(task.id(), phase, "");
                    swarm.commit(agent, new Command.ReportTasks(agent.node(), List.of(report)));
                }
            }
        }
    }

    /** Runs enough rounds for everything that does not wait for time to pass. */
    private void converge() {
        for (int i = 0; i < 20; i++) {
            round();
            runAgents();
        }
    }

    /** Describes each task by its program and phase, in the order of the slots. */
    private List<String> tasks() {
        return swarm.tasks().stream()
                .map(task -> TaskCodec.read(task.run()).command().getFirst() + " " + task.phase())
                .toList();
    }

    private List<String> nodesOfDesiredTasks() {
        return swarm.tasks().stream()
                .filter(TaskEntry::isWanted)
                .map(TaskEntry::node)
                .toList();
    }

    private TaskSpec desiredSpec() {
        return TaskCodec.read(swarm.service().run());
    }

    private static Replicas updatedOneByOne(Duration delay, boolean isStartFirst, boolean isRolledBack) {
        return Replicas.of(3)
                .update(UpdatePolicy.DEFAULT
                        .delay(delay)
                        .startFirst(isStartFirst)
                        .monitor(Duration.ZERO)
                        .failureAction(
                                isRolledBack ? UpdatePolicy.FailureAction.ROLLBACK : UpdatePolicy.FailureAction.PAUSE));
    }

    @Test
    void theFirstTasksWaitOneSecondForAllNodesToReportTheirCapacity() {
        reportCapacity(b);
        swarm.createService(V1, Replicas.of(2));
        converge();
        assertThat(tasks()).isEmpty();

        swarm.time.advance(Duration.ofMillis(1001));
        round();
        assertThat(nodesOfDesiredTasks()).containsExactly(b.node(), b.node());
    }

    @Test
    void schedulingPausesUntilAStoredSwarmIsRaisedAndStopsNoTask() {
        var stored = new SteppedSwarm(ClusterState.MIN_LEVEL - 1);
        orchestrator = orchestrator(stored.leader, stored.host);
        var capacity = new NodeCapacity(List.of(TaskSpec.PROGRAM), Resources.NONE);
        stored.commit(stored.leader, new Command.ReportCapacity(stored.leader.node(), capacity));
        stored.createService(V1, Replicas.of(2));
        ServiceEntry service = stored.read(state -> state.services().iterator().next());
        var task = TaskEntry.of("t".repeat(25), service.id(), 1, stored.leader.node(), service.run());
        stored.commit(stored.leader, new Command.PlanTasks(0, List.of(task), List.of()));
        for (int i = 0; i < 3; i++) {
            stored.time.advance(Duration.ofSeconds(2));
            round();
        }
        assertThat(stored.tasks()).singleElement().matches(TaskEntry::isWanted);

        stored.commit(stored.leader, new Command.RaiseLevel(ClusterState.MIN_LEVEL));
        round();
        assertThat(stored.tasks())
                .hasSize(2)
                .allMatch(TaskEntry::isWanted)
                .anyMatch(each -> each.id().equals(task.id()));
    }

    @Test
    void theWaitForCapacityStartsWithTheRaiseHoweverLongTheLeaderHasSlept() {
        var fresh = new SteppedSwarm(ClusterState.TASKS_LEVEL - 1);
        MemoryClusterMember worker = fresh.join("b", Role.WORKER);
        orchestrator = orchestrator(fresh.leader, fresh.host);
        round();
        assertThat(orchestrator.idleFor()).isEqualTo(LeaderRounds.UNTIL_EVENT);

        fresh.time.advance(LeaderRounds.UNTIL_EVENT);
        fresh.commit(fresh.leader, new Command.RaiseLevel(ClusterState.NEWEST_LEVEL));
        var capacity = new NodeCapacity(List.of(TaskSpec.PROGRAM), Resources.NONE);
        fresh.commit(worker, new Command.ReportCapacity(worker.node(), capacity));
        fresh.createService(V1, Replicas.of(2));
        round();
        assertThat(fresh.tasks()).isEmpty();

        fresh.time.advance(Duration.ofMillis(1001));
        round();
        assertThat(fresh.tasks()).hasSize(2);
    }

    @Test
    void theLeaderSleepsOnlyWhileNoNodeIsLostOrOwesAnAcknowledgment() {
        create(Replicas.of(3));
        round();
        swarm.time.advance(Duration.ofSeconds(2));
        round();
        assertThat(orchestrator.idleFor()).isZero();

        converge();
        swarm.time.advance(Duration.ofMinutes(5));
        converge();
        assertThat(orchestrator.idleFor()).isEqualTo(LeaderRounds.UNTIL_EVENT);

        agents.remove(c);
        gossipMembers.remove("c");
        c.crash();
        converge();
        assertThat(orchestrator.idleFor()).isZero();
    }

    @Test
    void aManagerThatIsNotTheLeaderSchedulesNothing() {
        swarm.commit(swarm.leader, new Command.SetRole(b.node(), Role.MANAGER));
        boolean isLeaderB = b.manager().orElseThrow().leader().orElseThrow().equals(b.node());
        orchestrator = orchestrator(isLeaderB ? swarm.leader : b, swarm.host);
        create(Replicas.of(3));
        converge();
        assertThat(tasks()).isEmpty();

        orchestrator = orchestrator(isLeaderB ? b : swarm.leader, swarm.host);
        converge();
        assertThat(tasks()).hasSize(3);
    }

    @Test
    void aRollingUpdateReplacesOneTaskAfterEachUpdateDelay() {
        Replicas replicas = updatedOneByOne(Duration.ofSeconds(10), false, false);
        create(replicas);
        converge();
        swarm.updateService(V2, replicas);
        converge();
        assertThat(tasks()).containsExactly("v2 RUNNING", "v1 RUNNING", "v1 RUNNING");

        swarm.time.advance(Duration.ofMillis(9999));
        converge();
        assertThat(tasks()).containsExactly("v2 RUNNING", "v1 RUNNING", "v1 RUNNING");

        swarm.time.advance(Duration.ofMillis(1));
        converge();
        assertThat(tasks()).containsExactly("v2 RUNNING", "v2 RUNNING", "v1 RUNNING");

        swarm.time.advance(Duration.ofSeconds(10));
        converge();
        assertThat(tasks()).containsExactly("v2 RUNNING", "v2 RUNNING", "v2 RUNNING");
    }

    @Test
    void aStartFirstUpdateNeverRunsFewerTasksThanReplicas() {
        Replicas replicas = updatedOneByOne(Duration.ZERO, true, false);
        create(replicas);
        converge();
        swarm.updateService(V2, replicas);
        for (int i = 0; i < 10; i++) {
            round();
            assertThat(swarm.tasks())
                    .filteredOn(task -> task.isWanted() && task.isRunning())
                    .hasSize(3);
            runAgents();
        }
        assertThat(tasks()).containsExactly("v2 RUNNING", "v2 RUNNING", "v2 RUNNING");
    }

    @Test
    void aFailedUpdatePausesByDefault() {
        Replicas replicas = updatedOneByOne(Duration.ZERO, false, false);
        create(replicas);
        converge();
        swarm.updateService(BROKEN, replicas);
        converge();

        assertThat(tasks()).containsExactly("broken FAILED", "v1 RUNNING", "v1 RUNNING");
        assertThat(desiredSpec()).isEqualTo(BROKEN);
    }

    @Test
    void aFailedUpdateIsRolledBackWithoutTouchingTheOtherTasks() {
        Replicas replicas = updatedOneByOne(Duration.ZERO, false, true);
        create(replicas);
        converge();
        List<TaskEntry> untouched = swarm.tasks().subList(1, 3);
        swarm.updateService(BROKEN, replicas);
        converge();

        assertThat(desiredSpec()).isEqualTo(V1);
        assertThat(tasks()).containsExactly("v1 RUNNING", "v1 RUNNING", "v1 RUNNING");
        assertThat(swarm.tasks()).containsAll(untouched);
        assertThat(log).hasSize(2);
        assertThat(log.getFirst()).matches("task web\\.1 \\(\\w+\\) on node . has failed: .*");
        assertThat(log.getLast())
                .isEqualTo(
                        "service web is being rolled back to its previous specification because its new tasks are failing");
    }

    private void partitionNodeC() {
        c.cutOff(true);
        agents.remove(c);
    }

    @Test
    void theLostNodeDetectorPollsOnlyWhileANodeIsInDoubt() {
        create(Replicas.of(3));
        converge();
        assertThat(orchestrator.lostNodes().idleFor()).isEqualTo(LeaderRounds.UNTIL_EVENT);

        partitionNodeC();
        gossipMembers.remove("c");
        round();
        assertThat(orchestrator.lostNodes().idleFor()).isZero();

        converge();
        assertThat(orchestrator.lostNodes().current()).containsExactly(c.node());
        assertThat(orchestrator.lostNodes().idleFor()).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(2));
    }

    @Test
    void theTaskOfALostNodeIsRescheduledAndStoppedWhenTheNodeReturns() {
        create(Replicas.of(3));
        converge();
        partitionNodeC();
        gossipMembers.remove("c");
        round();
        assertThat(tasks()).as("one missed probe is not enough").hasSize(3);
        converge();
        swarm.time.advance(Duration.ofSeconds(15));

        converge();
        assertThat(nodesOfDesiredTasks()).hasSize(3).doesNotContain(c.node());
        assertThat(tasks()).hasSize(4);

        c.cutOff(false);
        agents.add(c);
        gossipMembers.add("c");
        converge();
        assertThat(tasks()).containsExactly("v1 RUNNING", "v1 RUNNING", "v1 RUNNING");
        assertThat(orchestrator.lostNodes().current()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 30})
    void aLostNodeKeepsItsTaskForThreeHeartbeatsButGetsNoNewOnes(int seconds) {
        swarm.commit(swarm.leader, new Command.SetHeartbeat(Duration.ofSeconds(seconds)));
        create(Replicas.of(3));
        converge();
        partitionNodeC();
        gossipMembers.remove("c");
        converge();
        swarm.updateService(V1, Replicas.of(6));
        swarm.time.advance(Duration.ofSeconds(3L * seconds).minusMillis(1));
        converge();
        assertThat(nodesOfDesiredTasks()).hasSize(6).containsOnlyOnce(c.node());

        swarm.time.advance(Duration.ofMillis(1));
        converge();
        assertThat(nodesOfDesiredTasks()).hasSize(6).doesNotContain(c.node());
    }

    @Test
    void aLeaderThatNobodyAnswersWaitsAMinuteBeforeItTakesOverAllTasks() {
        create(Replicas.of(3));
        converge();
        partitionNodeC();
        b.cutOff(true);
        agents.remove(b);
        gossipMembers.clear();
        for (int i = 0; i < 12; i++) {
            converge();
            assertThat(nodesOfDesiredTasks()).contains(b.node(), c.node());
            swarm.time.advance(Duration.ofSeconds(5));
        }
        converge();
        assertThat(nodesOfDesiredTasks()).containsOnly(swarm.leader.node());
    }

    @Test
    void theLeaderRemovesAnExpiredTokenWithItsRunningNodes() {
        long now = swarm.host.clock().millis();
        var scope = new Scope(List.of(SteppedSwarm.NETWORK), List.of(), new TreeMap<>());
        swarm.commit(
                swarm.leader, new Command.CreateToken(new TokenEntry("id", "ci", "hash", scope, now, now + 60_000)));
        swarm.commit(swarm.leader, new Command.AddScopedNode(NodeEntry.of("t", "laptop", Role.WORKER, 8, 0), "id"));
        gossipMembers.add("laptop");
        swarm.time.advance(Duration.ofSeconds(50));
        converge();
        assertThat(swarm.<Boolean>read(state -> state.wasRemoved("t"))).isFalse();

        swarm.time.advance(Duration.ofSeconds(10));
        converge();
        assertThat(swarm.<Boolean>read(state -> state.wasRemoved("t"))).isTrue();
        assertThat(swarm.<Integer>read(ClusterState::removals)).isOne();
        assertThat(log).containsOnlyOnce("removed token ci (id) and its nodes, because it has expired");
    }

    @Test
    void aPausedTemporaryNodeStaysForALimitedTime() {
        orchestrator = new Orchestrator(swarm.leader, swarm.host, () -> gossipMembers, "laptop"::equals, log::add);
        swarm.commit(swarm.leader, new Command.AddTemporaryNode(NodeEntry.of("t", "laptop", Role.WORKER, 7, 0)));
        converge();
        swarm.time.advance(Duration.ofMinutes(1));
        converge();
        assertThat(swarm.<Boolean>read(state -> state.wasRemoved("t"))).isFalse();

        swarm.time.advance(TemporaryNodeReaper.MAX_PAUSE);
        converge();
        assertThat(swarm.<Boolean>read(state -> state.wasRemoved("t"))).isTrue();
    }

    @Test
    void theLeaderRemovesAVanishedTemporaryNodeAndLaterRotatesTheKeys() {
        swarm.commit(swarm.leader, new Command.AddTemporaryNode(NodeEntry.of("t", "laptop", Role.WORKER, 7, 0)));
        c.cutOff(true);
        agents.remove(c);
        gossipMembers.remove("c");
        Duration mostOfTheGrace = TemporaryNodeReaper.GRACE.minusSeconds(1);
        converge();
        swarm.time.advance(mostOfTheGrace);
        gossipMembers.add("laptop");
        converge();
        gossipMembers.remove("laptop");
        converge();
        swarm.time.advance(mostOfTheGrace);
        converge();
        assertThat(swarm.<Boolean>read(state -> state.wasRemoved("t")))
                .as("it was back in between")
                .isFalse();

        orchestrator = orchestrator(swarm.leader, swarm.host); // as on a new leader
        converge();
        swarm.time.advance(TemporaryNodeReaper.GRACE);
        converge();
        assertThat(swarm.<Boolean>read(state -> state.wasRemoved("t"))).isTrue();
        assertThat(swarm.<Boolean>read(state -> state.wasRemoved(c.node()))).isFalse();
        assertThat(log).containsOnlyOnce("removed temporary node laptop (t), which has stopped responding");
        assertThat(swarm.<Integer>read(ClusterState::removals)).isZero();

        swarm.time.advance(TemporaryNodes.ROTATION_DELAY);
        converge();
        assertThat(swarm.<Integer>read(ClusterState::removals)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRotationAfterADepartureWaitsForAWorkerThatReachesNoManager(boolean returns) {
        swarm.commit(swarm.leader, new Command.AddTemporaryNode(NodeEntry.of("t", "laptop", Role.WORKER, 7, 0)));
        swarm.commit(swarm.leader, new Command.RemoveTemporaryNode("t"));
        c.cutOff(true);
        agents.remove(c);
        swarm.time.advance(TemporaryNodes.ROTATION_DELAY);
        converge();
        swarm.time.advance(Duration.ofHours(1));
        converge();
        assertThat(swarm.<Integer>read(ClusterState::removals)).isZero();
        assertThat(log)
                .filteredOn(line -> line.startsWith("postponing"))
                .singleElement()
                .asString()
                .endsWith("in contact with c");

        c.cutOff(!returns);
        swarm.time.advance(returns ? Duration.ofMinutes(1) : TemporaryNodeReaper.MAX_POSTPONEMENT);
        converge();
        assertThat(swarm.<Integer>read(ClusterState::removals)).isOne();
    }

    @Test
    void aNodeThatOnlyGossipReportsDownKeepsItsTask() {
        create(Replicas.of(3));
        converge();
        List<TaskEntry> before = swarm.tasks();
        gossipMembers.remove("c");
        for (int i = 0; i < 10; i++) {
            swarm.time.advance(Duration.ofSeconds(3));
            round();
        }
        assertThat(swarm.tasks()).hasSize(3).isEqualTo(before);
    }

    @Test
    void aNodeThatOnlyTheManagersCannotReachKeepsItsTask() {
        create(Replicas.of(3));
        converge();
        List<TaskEntry> before = swarm.tasks();
        partitionNodeC();
        swarm.time.advance(Duration.ofMinutes(5));
        converge();
        assertThat(swarm.tasks()).hasSize(3).isEqualTo(before);
    }

    @Test
    void anAssignmentThatIsNotAcknowledgedWithinThirtySecondsMovesToAnotherNode() {
        create(Replicas.of(3));
        agents.remove(c);
        converge();
        swarm.time.advance(Duration.ofSeconds(30));
        converge();
        assertThat(nodesOfDesiredTasks()).contains(c.node());

        swarm.time.advance(Duration.ofMillis(1));
        converge();
        assertThat(nodesOfDesiredTasks()).hasSize(3).doesNotContain(c.node());
    }

    @Test
    void aNodeOfALargeSwarmHasTwoMinutesToAcknowledgeAnAssignment() {
        for (int i = 0; i < Roster.LARGE_SWARM; i++) {
            gossipMembers.add("n" + i);
            var capacity = new NodeCapacity(List.of(), Resources.NONE);
            MemoryClusterMember idle = swarm.join("n" + i, Role.WORKER);
            swarm.commit(idle, new Command.ReportCapacity(idle.node(), capacity));
        }
        create(Replicas.of(3));
        agents.remove(c);
        converge();
        swarm.time.advance(Duration.ofMinutes(2));
        converge();
        assertThat(nodesOfDesiredTasks()).contains(c.node());

        swarm.time.advance(Duration.ofMillis(1));
        converge();
        assertThat(nodesOfDesiredTasks()).hasSize(3).doesNotContain(c.node());
    }

    private void assertReportedOnce(String subject, String cause) {
        assertThat(tasks()).isEmpty();
        assertThat(log).singleElement().asString().startsWith(subject).contains(cause);
        assertThat(FailureLog.asProblems(orchestrator.failures()))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.kind()).isEqualTo(Problem.ERROR);
                    assertThat(problem.subject()).isEqualTo(subject);
                    assertThat(problem.detail()).contains(cause);
                });
    }

    private void assertRecovers() {
        fault = () -> {};
        converge();
        assertThat(tasks()).containsExactly("v1 RUNNING");
        assertThat(orchestrator.failures()).isEmpty();
    }

    /** The wall clock is read only to compute a plan, so a fault in it fails the whole plan. */
    private void useFaultyClock() {
        Host host = swarm.host;
        InstantSource faulty = () -> {
            fault.run();
            return host.clock().instant();
        };
        orchestrator = orchestrator(
                swarm.leader, new Host(faulty.withZone(ZoneOffset.UTC), host.nanoClock(), host.pause(), host.random()));
    }

    @Test
    void anExceptionFromThePlannerIsLoggedOnceAndIsAHealthProblemUntilItIsGone() {
        useFaultyClock();
        fault = () -> {
            throw new ArithmeticException("a bug");
        };
        create(Replicas.of(1));
        converge();

        assertReportedOnce("cannot schedule tasks", "ArithmeticException: a bug");
        assertRecovers();
    }

    @Test
    void anErrorFromThePlannerIsLeftToTheSupervisorAndTheNextRoundPlansAgain() {
        useFaultyClock();
        fault = () -> {
            throw new NoClassDefFoundError("a replaced jar");
        };
        create(Replicas.of(1));

        assertThatThrownBy(this::converge).isInstanceOf(NoClassDefFoundError.class);
        assertRecovers();
    }

    /** The planner draws the ids of new tasks while it plans one service, so a fault here fails only that service. */
    private final class FaultyRandom extends SecureRandom {
        private static final long serialVersionUID = 1;

        @Override
        public void nextBytes(byte[] bytes) {
            fault.run();
            super.nextBytes(bytes);
        }
    }

    @Test
    void anExceptionWhilePlanningOneServiceIsReportedUnderItsNameAndRetried() {
        Host host = swarm.host;
        orchestrator =
                orchestrator(swarm.leader, new Host(host.clock(), host.nanoClock(), host.pause(), new FaultyRandom()));
        fault = () -> {
            throw new ArithmeticException("a bug");
        };
        create(Replicas.of(1));
        converge();

        assertReportedOnce("service web cannot be scheduled", "ArithmeticException: a bug");
        swarm.time.advance(Duration.ofSeconds(5));
        assertRecovers();
    }

    @Test
    void aServiceWhoseKindOfTaskNoNodeRunsIsLoggedWithTheRemedy() {
        agents.forEach(this::reportCapacity);
        swarm.createService(TaskSpec.image("nginx"), Replicas.of(1));
        converge();

        assertThat(log)
                .singleElement()
                .asString()
                .contains("3 are unable to run tasks of this kind (image)", "start overlay-node with --docker");
    }

    @Test
    void roundsAreFurtherApartWithManyTasks() {
        assertThat(Orchestrator.intervalFor(200)).hasMillis(100);
        assertThat(Orchestrator.intervalFor(1000)).hasMillis(500);
        assertThat(Orchestrator.intervalFor(100_000)).hasSeconds(2);
    }
}
