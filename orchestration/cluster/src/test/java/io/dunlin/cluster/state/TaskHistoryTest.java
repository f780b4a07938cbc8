package io.dunlin.cluster.state;

import static io.dunlin.cluster.state.ExtendedSwarm.createService;
import static io.dunlin.cluster.state.ExtendedSwarm.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.cluster.state.TaskDetails.Health;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the details, results and history of tasks. */
class TaskHistoryTest {
    private final ExtendedSwarm swarm = new ExtendedSwarm(ClusterState.EXTENDED_LEVEL);

    TaskHistoryTest() {
        swarm.commit(createService("s", "web", "a", run()));
    }

    private static TaskDetails exited(int failures, int code) {
        return new TaskDetails(failures, Health.NONE, OptionalInt.of(code));
    }

    @Test
    void aQuickCrashIsNotMissed() {
        swarm.start("t", "s", 1, "w1");
        assertThat(swarm.view("w1").tasks().orElseThrow().getFirst().isStarted())
                .isFalse();
        swarm.report("t", TaskPhase.RUNNING, "", TaskDetails.NONE);
        long since = swarm.task("t").sinceMillis();
        swarm.pass(2000);
        swarm.report("t", TaskPhase.RUNNING, "", exited(2, 1));
        swarm.pass(2000);
        swarm.report("t", TaskPhase.RUNNING, "", TaskDetails.NONE);

        assertThat(swarm.task("t").details()).isEqualTo(exited(2, 1));
        assertThat(swarm.task("t").sinceMillis()).isEqualTo(since + 2000);
        assertThat(swarm.view("w1").tasks().orElseThrow())
                .extracting(NodeView.Task::isStarted, NodeView.Task::failures)
                .containsExactly(tuple(true, 2));
    }

    @Test
    void theHistoryTellsHowEachTaskEnded() {
        List<String> ids = List.of("failed", "complete", "stopped", "drained", "lost", "orphan");
        ids.forEach(id -> swarm.start(id, "s", ids.indexOf(id) + 1, id.equals("orphan") ? "w2" : "w1"));
        swarm.report("failed", TaskPhase.FAILED, "exit code 3", exited(1, 3));
        swarm.report("complete", TaskPhase.COMPLETE, "done", exited(0, 0));
        for (String id : ids.subList(0, 3)) {
            swarm.stop(id);
            swarm.report(id, TaskPhase.ENDING, "", TaskDetails.NONE);
            swarm.report(id, TaskPhase.ENDED, "stopped", exited(0, 143));
        }
        swarm.end("drained");
        swarm.commit(new PlanTasks(
                swarm.state.taskPlans(),
                List.of(),
                List.of(),
                new TreeMap<>(Map.of("lost", "node is down", "unknown", "")),
                List.of()));
        swarm.commit(new RemoveNode("w2", false));

        assertThat(swarm.state.tasks()).isEmpty();
        assertThat(swarm.state.history("s").reversed())
                .extracting(
                        TaskEntry::result,
                        TaskEntry::text,
                        task -> task.details().exitCode().orElse(-1))
                .containsExactly(
                        tuple(TaskResult.FAILED, "exit code 3", 3),
                        tuple(TaskResult.COMPLETE, "done", 0),
                        tuple(TaskResult.SHUTDOWN, "stopped", 143),
                        tuple(TaskResult.SHUTDOWN, "", -1),
                        tuple(TaskResult.LOST, "node is down", -1),
                        tuple(TaskResult.LOST, "its node was removed from the swarm", -1));
        assertThat(swarm.view("w1").finishedTasks()).isEqualTo(ids.subList(0, 5));
        swarm.commit(new RemoveService("s"));
        assertThat(swarm.view("w1").finishedTasks()).isEmpty();
        assertThat(swarm.state.history("s")).isEmpty();
    }

    @Test
    void aTaskThatWasStoppedBeforeItsNodeAcknowledgedItHasNotStarted() {
        swarm.start("late", "s", 1, "w1");
        swarm.start("early", "s", 2, "w1");
        swarm.stop("late");
        for (String id : List.of("late", "early")) {
            swarm.report(id, TaskPhase.STARTING, "", TaskDetails.NONE);
            swarm.end(id);
        }
        assertThat(swarm.state.history()).map(TaskEntry::hasStarted).containsExactly(false, true);
    }

    @Test
    void aWorkerCannotEndAnotherNodesTask() {
        swarm.start("t", "s", 1, "w1");
        swarm.commit(new ReportTasks("w2", List.of(new TaskReport("t", TaskPhase.ENDED, "", exited(9, 1)))));
        assertThat(swarm.task("t").details()).isEqualTo(TaskDetails.NONE);
    }

    @Test
    void aSlotKeepsFiveTasksAndAGlobalServiceFivePerNode() {
        for (int i = 0; i < 12; i++) {
            for (int slot : List.of(0, 1)) {
                swarm.start(slot + "-" + i, "s", slot, i < 3 ? "w1" : "w2");
                swarm.end(slot + "-" + i);
            }
        }
        assertThat(swarm.view("w1").finishedTasks()).containsExactly("0-0", "0-1", "0-2");
        assertThat(swarm.view("w2").finishedTasks()).hasSize(10).contains("0-7", "1-7", "1-11");
    }

    @Test
    void theWholeHistoryIsBounded() {
        swarm.start("oldest", "s", 9999, "w2");
        swarm.end("oldest");
        endAll(TaskHistory.MAX_TASKS, "{}");
        assertThat(swarm.state.history()).hasSize(TaskHistory.MAX_TASKS);
        assertThat(swarm.view("w2").finishedTasks()).isEmpty();
        endAll(8, "x".repeat(TaskHistory.MAX_TOTAL_LENGTH / 4));
        assertThat(swarm.state.history()).hasSize(4);
    }

    private void endAll(int count, String run) {
        List<TaskEntry> tasks = IntStream.rangeClosed(1, count)
                .mapToObj(slot -> TaskEntry.of(count + "-" + slot, "s", slot, "w1", run))
                .toList();
        swarm.commit(new PlanTasks(swarm.state.taskPlans(), tasks, List.of()));
        swarm.commit(new ReportTasks(
                "w1",
                tasks.stream()
                        .map(task -> new TaskReport(task.id(), TaskPhase.ENDED, ""))
                        .toList()));
    }

    @Test
    void aPlanNeverOverwritesAConcurrentUpdate() {
        UpdateService byScheduler = swarm.update("s", run("net-b"));
        swarm.commit(swarm.update("s", run("net-c")));
        swarm.assertRejected(byScheduler, Reason.STALE, "web has just been changed");
        swarm.assertRejected(plan(byScheduler, TaskEntry.of("t", "s", 1, "w1", run("net-b"))), Reason.STALE, "web");
        assertThat(swarm.state.tasks()).isEmpty();

        swarm.commit(plan(
                swarm.update("s", run("net-b")),
                TaskEntry.of("t", "s", 1, "w1", run("net-b")).attempts(3)));
        assertThat(swarm.networks("s")).containsExactly("b");
        assertThat(swarm.task("t").attempts()).isEqualTo(3);
    }

    @Test
    void anImpossibleRollbackDoesNotBlockOtherServices() {
        swarm.commit(swarm.update("s", run("net-b")));
        swarm.commit(createService("usurper", "web", "a", run()));
        swarm.commit(plan(
                swarm.update("s", run()),
                TaskEntry.of("t", "s", 1, "w1", run()),
                TaskEntry.of("u", "usurper", 1, "w1", run())));
        assertThat(swarm.state.tasks()).extracting(TaskEntry::id).containsExactly("u");
        assertThat(swarm.service("s").settings()).containsOnlyKeys(ServiceKeys.RUN);
    }

    private PlanTasks plan(UpdateService update, TaskEntry... started) {
        return new PlanTasks(swarm.state.taskPlans(), List.of(started), List.of(), new TreeMap<>(), List.of(update));
    }
}
