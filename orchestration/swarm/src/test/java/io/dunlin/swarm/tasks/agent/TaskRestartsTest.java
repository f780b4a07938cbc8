package io.dunlin.swarm.tasks.agent;

import static io.dunlin.swarm.tasks.agent.ScriptedNode.PROGRAM;
import static io.dunlin.swarm.tasks.agent.ScriptedNode.TASK;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.AddressShortage;
import io.dunlin.swarm.scheduler.TaskKinds;
import io.dunlin.swarm.tasks.SteppedSwarm;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how often a task starts when it, its node or its container engine fails, on virtual time. */
class TaskRestartsTest {
    private static final TaskSpec ONCE = PROGRAM.restart(TaskSpec.Restart.NONE);
    private static final TaskSpec LIMITED =
            PROGRAM.set(TaskOption.RESTART_DELAY, ofSeconds(5)).set(TaskOption.RESTART_MAX_ATTEMPTS, 2);

    private final ScriptedNode node = new ScriptedNode();

    @AfterEach
    void close() {
        node.close();
    }

    private void failAndRestart() {
        int runs = node.runs.size();
        node.exit(3);
        assertThat(node.time.advanceUntil(() -> node.runs.size() > runs)).hasSeconds(5);
    }

    @Test
    void theAttemptsAreLimitedAcrossARestartOfTheNode() {
        node.assign(LIMITED);
        failAndRestart();
        node.crash();
        node.restart();
        failAndRestart();
        node.exit(4);
        node.advance(600);

        assertThat(node.status())
                .isEqualTo("COMPLETE NONE ended with exit code 4; not restarted: the limit of 2 restarts is reached");
        assertThat(node.task().details().failures()).isEqualTo(3);
        assertThat(node.task().details().exitCode()).hasValue(4);
        assertThat(node.runs).hasSize(3).allMatch(run -> run.isEnded);
    }

    @Test
    void onlyTheRestartsWithinTheWindowCount() {
        node.assign(LIMITED.set(TaskOption.RESTART_WINDOW, ofSeconds(60)));
        for (int i = 0; i < 5; i++) {
            node.advance(25);
            failAndRestart();
        }
        node.exit(3);
        assertThat(node.task().phase()).isEqualTo(TaskPhase.COMPLETE);
    }

    @Test
    void aTaskThatRunsOnceIsAdoptedButNeverStartedAgain() {
        node.assign(ONCE);
        node.crash();
        node.restart();
        assertThat(node.status()).isEqualTo("RUNNING NONE");

        node.crash();
        node.loseTask();
        node.restart();
        node.advance(600);
        assertThat(node.status()).isEqualTo("COMPLETE NONE lost when its node restarted");
        assertThat(node.task().details().exitCode()).isEmpty();
        assertThat(node.runs).hasSize(1);
    }

    @Test
    void aTaskThatWasMovedBeforeItsNodeCouldAcknowledgeItNeverStarts() {
        node.crash();
        node.assign(PROGRAM);
        node.member.cutOff(true);
        node.restart();
        node.advance(60);
        int plans = node.swarm.read(ClusterState::taskPlans);
        node.swarm.commit(node.swarm.leader, new Command.PlanTasks(plans, List.of(), List.of(TASK)));

        node.member.cutOff(false);
        node.advance(5);

        assertThat(node.runs).isEmpty();
        assertThat(node.swarm.tasks()).isEmpty();
    }

    @Test
    void aTaskThatRunsOnceDoesNotStartUntilTheManagersHaveRecordedIt() {
        node.crash();
        node.assign(ONCE);
        node.member.cutOff(true);
        node.restart();
        node.advance(60);
        assertThat(node.runs).isEmpty();

        node.member.cutOff(false);
        node.advance(1);
        assertThat(node.status()).isEqualTo("RUNNING NONE");
    }

    @Test
    void aTaskThatItsRunnerCannotAdoptIsSweptOnceItIsReportedAsLost() {
        node.canAdopt = false;
        node.assign(ONCE);
        node.crash();
        node.restart();
        assertThat(node.status()).isEqualTo("COMPLETE NONE lost when its node restarted");
        assertThat(node.runs).hasSize(1).allMatch(run -> run.isSwept);
        assertThat(node.logs).containsExactly(TASK);
    }

    private void restartAfterStopTasks() {
        node.crash();
        node.loseTask();
        node.startsTasks = false;
        node.restart();
    }

    @Test
    void anAgentWhoseTasksWereStoppedReportsAShutdownAndCanLeave() {
        node.assign(PROGRAM);
        restartAfterStopTasks();
        node.advance(60);
        assertThat(node.swarm.tasks()).isEmpty();
        assertThat(node.runs).hasSize(1);
        assertThat(node.capacity().kinds()).isEmpty();
        assertThat(node.capacity().resources()).isEqualTo(Resources.NONE);
        node.leaveSwarm();
        assertThat(node.hasLeft).isTrue();
    }

    @Test
    void anAgentWhoseTasksWereStoppedCompletesATaskThatRunsOnce() {
        node.assign(ONCE);
        restartAfterStopTasks();
        assertThat(node.status()).isEqualTo("COMPLETE NONE stopped because its node was shut down");
    }

    @Test
    void aShutdownCompletesATaskThatRunsOnce() {
        node.assign(ONCE);
        node.shutDown();
        assertThat(node.status()).isEqualTo("COMPLETE NONE stopped because its node was shut down");
        node.restart();
        node.advance(60);
        assertThat(node.runs).hasSize(1).allMatch(run -> run.isEnded);
        assertThat(node.logs).containsExactly(TASK);
    }

    @Test
    void theHistoryKeepsTheReasonIfTheSchedulerRetiresTheTaskDuringTheShutdown() {
        node.assign(ONCE);
        int plans = node.swarm.read(ClusterState::taskPlans);
        node.onEnd = () -> node.swarm.commit(node.swarm.leader, new Command.PlanTasks(plans, List.of(), List.of(TASK)));
        node.shutDown();
        node.restart();
        List<String> reasons = node.swarm.read(
                state -> state.history().stream().map(TaskEntry::text).toList());
        assertThat(reasons).containsExactly("stopped because its node was shut down");
    }

    @Test
    void aShutdownWithoutManagersDoesNotStartItTwiceEither() {
        node.assign(ONCE);
        node.member.cutOff(true);
        node.shutDown();
        node.restart();
        node.member.cutOff(false);
        node.advance(60);
        assertThat(node.task().phase()).isEqualTo(TaskPhase.COMPLETE);
        assertThat(node.runs).hasSize(1).allMatch(run -> run.isEnded);
    }

    @Test
    void anUnhealthyTaskThatRunsOnceIsStoppedForGood() {
        node.probe = _ -> new ProbeResult(false, "stuck");
        node.assign(ONCE.set(TaskOption.HEALTH_CMD, List.of("check")));
        node.advance(600);
        assertThat(node.status()).isEqualTo("COMPLETE UNHEALTHY unhealthy: stuck");
        assertThat(node.probes).containsExactly(30L, 60L, 90L);
        assertThat(node.runs).hasSize(1).allMatch(run -> run.isEnded);
    }

    @Test
    void aJobsSuccessSurvivesACrashBeforeTheManagersKnowOfIt() {
        node.assign(PROGRAM, ScriptedNode.service(), Replicas.job(1));
        node.exit(1);
        node.advance(1);
        node.member.cutOff(true);
        node.exit(0);
        node.advance(60);
        node.crash();
        node.restart();
        node.member.cutOff(false);
        node.advance(60);

        assertThat(node.status()).isEqualTo("COMPLETE NONE exit code 0");
        assertThat(node.task().details().exitCode()).hasValue(0);
        assertThat(node.runs).hasSize(2).allMatch(run -> run.isEnded);
    }

    @Test
    void aBriefOutageOfTheEngineNeitherWithdrawsItNorUsesUpAttempts() {
        node.assign(LIMITED);
        node.isEngineUp = false;
        node.exit(137);
        node.advance(30);
        assertThat(node.status()).isEqualTo("STARTING NONE the engine is down");
        assertThat(node.capacity().kinds()).containsExactly(TaskSpec.PROGRAM);

        node.isEngineUp = true;
        node.advance(5);
        assertThat(node.status()).isEqualTo("RUNNING NONE restarted; last failure: ended with exit code 137");
        assertThat(node.task().details().failures()).isOne();
    }

    @Test
    void failedStartsUseUpAttemptsOnlyWhileTheManagersAreReachable() {
        node.assign(LIMITED);
        node.member.cutOff(true);
        node.canStart = false;
        node.exit(1);
        node.advance(120);
        node.member.cutOff(false);
        node.advance(1);
        assertThat(node.task().phase()).isNotEqualTo(TaskPhase.COMPLETE);
        node.advance(15);
        assertThat(node.status()).startsWith("COMPLETE NONE no such image; not restarted");
    }

    @Test
    void anEngineThatStaysDownIsWithdrawnUntilItReturns() {
        node.assign(PROGRAM);
        node.isEngineUp = false;
        assertThat(node.time.advanceUntil(() -> node.capacity().kinds().isEmpty()))
                .hasSeconds(35);
        node.isEngineUp = true;
        node.advance(5);
        assertThat(node.capacity().kinds()).containsExactly(TaskSpec.PROGRAM);
    }

    @Test
    void anEngineHasTwoMinutesToBootAndItsOrphansAreStoppedWhenItReturns() {
        node.assign(PROGRAM);
        node.crash();
        node.isEngineUp = false;
        node.restart();
        node.advance(60);
        assertThat(node.capacity().kinds()).containsExactly(TaskSpec.PROGRAM);

        node.unassign();
        assertThat(node.task().phase()).as("the task may still be running").isEqualTo(TaskPhase.ENDING);
        assertThat(node.time.advanceUntil(() -> node.swarm.tasks().isEmpty())).hasSeconds(60);
        node.isEngineUp = true;
        node.advance(5);
        assertThat(node.runs).hasSize(1).allMatch(run -> run.isSwept);
        assertThat(node.logs).containsExactly(TASK);
    }

    @Test
    void aLiveRestoreIsAnnouncedAndLeavesTheTaskRunning() {
        node.assign(PROGRAM);
        node.release();
        assertThat(node.capacity().kinds()).containsExactly(TaskSpec.PROGRAM, TaskKinds.RESTARTING);
        node.restart();
        assertThat(node.capacity().kinds()).containsExactly(TaskSpec.PROGRAM);
        assertThat(node.status()).isEqualTo("RUNNING NONE");
        assertThat(node.runs).hasSize(1).noneMatch(run -> run.isEnded);
    }

    @Test
    void aTaskThatWasUnassignedWhileItsNodeWasDownIsStoppedGracefully() {
        node.assign(PROGRAM);
        node.crash();
        node.unassign();
        node.restart();
        assertThat(node.swarm.tasks()).isEmpty();
        assertThat(node.runs).hasSize(1).allMatch(run -> run.isEnded && !run.isSwept);
    }

    @Test
    void logsAreKeptAcrossARestartUntilTheTaskLeavesTheHistory() {
        node.assign(PROGRAM);
        node.unassign();
        node.shutDown();
        node.restart();
        assertThat(node.swarm.tasks()).isEmpty();
        assertThat(node.logs).containsExactly(TASK);

        node.swarm.commit(node.swarm.leader, new Command.RemoveService(SteppedSwarm.SERVICE));
        node.time.settle();
        assertThat(node.logs).isEmpty();
    }

    @Test
    void theNodeDescribesItsHost() {
        assertThat(node.capacity().description().hostname()).isEqualTo("host-b");
        assertThat(node.capacity().description().engineLabels()).isEqualTo(Map.of("disk", "ssd"));
        assertThat(List.of("Linux", "Mac OS X", "Windows 11").stream().map(HostDescription::os))
                .containsExactly("linux", "darwin", "windows");
        assertThat(List.of("amd64", "aarch64").stream().map(HostDescription::architecture))
                .containsExactly("x86_64", "aarch64");
    }

    @Test
    void aNodeThatIsRemovedFromTheSwarmStopsItsTasks() {
        node.assign(PROGRAM);
        assertThat(node.runs).singleElement().matches(run -> !run.isEnded);

        node.swarm.commit(node.swarm.leader, new Command.RemoveNode(node.member.node(), false));
        node.advance(10);

        assertThat(node.runs).singleElement().matches(run -> run.isEnded && !run.isSwept);
    }

    private void restartFromDisk() {
        node.crash();
        node.loseTask();
        node.isOnProbation = true;
        node.restart();
        node.advance(2);
    }

    @Test
    void aRestartedNodeStartsItsTasksOnceItIsKnownNotToBeAClone() {
        node.assign(PROGRAM);
        restartFromDisk();
        assertThat(node.runs).hasSize(1);
        node.isOnProbation = false;
        node.advance(1);
        assertThat(node.runs).hasSize(2);
        assertThat(node.status()).isEqualTo("RUNNING NONE");
    }

    @Test
    void aCloneNeitherStartsATaskNorReportsItAsLost() {
        node.assign(ONCE);
        restartFromDisk();
        node.isClone = true;
        node.advance(60);
        assertThat(node.runs).hasSize(1);
        assertThat(node.status()).isEqualTo("RUNNING NONE");
    }

    @Test
    void aCloneThatIsExposedLateStopsItsTasksWithoutTellingTheManagers() {
        node.assign(PROGRAM);
        node.isClone = true;
        node.advance(6);
        assertThat(node.runs.getFirst().isEnded).isTrue();
        assertThat(node.status()).isEqualTo("RUNNING NONE");
    }

    @Test
    void theRunnerIsToldWhenTheNodeLeavesItsSwarmButNotWhenItShutsDown() {
        node.assign(PROGRAM);
        node.shutDown();
        assertThat(node.hasLeft).isFalse();
        node.restart();
        node.leaveSwarm();
        assertThat(node.hasLeft).isTrue();
    }

    @Test
    void aTaskWaitsOutTheQuarantineOfAnAddressButFailsInASubnetThatStaysFull() {
        node.canStart = false;
        node.startError = "the engine says: " + AddressShortage.describe("10.9.0.0/28 is exhausted");
        node.assign(LIMITED);
        node.advance(70);
        assertThat(node.status()).startsWith("STARTING").contains("is exhausted");
        assertThat(node.task().details().failures()).isZero();
        node.advance(30);
        assertThat(node.task().details().failures()).isPositive();
    }
}
