package io.dunlin.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cli.service.Convergence.Converged;
import io.dunlin.cli.service.Convergence.Failed;
import io.dunlin.cli.service.Convergence.Goal;
import io.dunlin.cli.service.Convergence.Verdict;
import io.dunlin.cli.service.Convergence.Waiting;
import io.dunlin.daemon.api.reply.ServiceTasks;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.reply.TasksReply.Task;
import io.dunlin.swarm.UpdatePolicy;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the verdicts that depend on timing or on earlier commands, on virtual time. */
class ConvergenceTest {
    private String mode = "replicated";
    private int desired = 1;
    private String waitsFor = "";
    private Map<String, List<String>> settings = Map.of();
    private ServiceTasks.@Nullable Update update;
    private Convergence convergence = new Convergence(Goal.CREATE, service());

    private ServiceTasks service() {
        var policy = ServiceTasks.Policy.of(UpdatePolicy.DEFAULT);
        return new ServiceTasks(
                "image",
                List.of("box"),
                0,
                0,
                desired,
                List.of(),
                waitsFor,
                List.of(),
                mode,
                desired,
                0,
                List.of(),
                settings,
                policy,
                null,
                update);
    }

    private static Task task(String id, String state, int failures) {
        return new Task(id, "web.1", "web", "n", "box", state, 0, "", 1, "", failures, null, true, false, null);
    }

    private Verdict at(int seconds, Task... tasks) {
        return convergence.observe(service(), new TasksReply(List.of(tasks), waitsFor, List.of()), seconds * 1000L);
    }

    private void updateIs(String state, String started) {
        update = new ServiceTasks.Update(state, "", started, null);
    }

    @Test
    void aCrashBetweenTwoPollsRestartsTheMonitorPeriod() {
        assertThat(at(0, task("a", "running", 0))).isInstanceOf(Waiting.class);
        assertThat(at(4, task("a", "running", 1))).isInstanceOf(Waiting.class);
        assertThat(at(8, task("a", "running", 1))).isInstanceOf(Waiting.class);
        assertThat(at(9, task("a", "running", 1))).isEqualTo(new Converged("1 of 1 tasks running"));
    }

    @Test
    void failuresAddUpWhenATaskMovesToAnotherNode() {
        assertThat(at(0, task("a", "failed", 2))).isInstanceOf(Waiting.class);
        assertThat(at(1, task("b", "failed", 1))).isEqualTo(new Failed("task web.1 has failed 3 times"));
    }

    @Test
    void failuresAreCountedOnNodesThatDoNotReportACount() {
        for (int i = 0; i < 2; i++) {
            assertThat(at(i, task("a", "failed", 0))).isInstanceOf(Waiting.class);
            assertThat(at(i, task("a", "failed", 0))).isInstanceOf(Waiting.class);
            assertThat(at(i, task("a", "starting", 0))).isInstanceOf(Waiting.class);
        }
        assertThat(at(3, task("a", "failed", 0))).isInstanceOf(Failed.class);
    }

    @Test
    void earlierFailuresAndRollbacksDoNotFailACommand() {
        updateIs("rollback_completed", "earlier");
        convergence = new Convergence(Goal.UPDATE, service());
        assertThat(at(0, task("a", "running", 9))).isInstanceOf(Converged.class);
    }

    @Test
    void theFailureActionDecidesDuringAnUpdate() {
        updateIs("updating", "now");
        convergence = new Convergence(Goal.UPDATE, service());
        assertThat(at(0, task("a", "starting", 0))).isEqualTo(new Waiting("0 of 1 tasks updated"));
        assertThat(at(1, task("a", "failed", 5))).isInstanceOf(Waiting.class);
        updateIs("completed", "now");
        assertThat(at(2, task("a", "failed", 5))).isInstanceOf(Failed.class);
    }

    @Test
    void aTaskThatHasFailedWithoutAnExitCodeIsNotRunning() {
        convergence = new Convergence(Goal.UPDATE, service());
        var dead = new Task(
                "a", "web.1", "web", "n", "box", "complete", 0, "no such image", 1, "", 1, null, true, false, "failed");
        assertThat(at(0, dead)).isEqualTo(new Failed("task web.1 has failed and is not restarted: no such image"));
    }

    @Test
    void aJobMayUseAllItsRestartAttempts() {
        mode = "replicated-job";
        settings = Map.of("restart-max-attempts", List.of("5"));
        assertThat(at(0, task("a", "failed", 5))).isInstanceOf(Waiting.class);
        assertThat(at(1, task("a", "failed", 6))).isInstanceOf(Failed.class);
    }

    @Test
    void tasksWithoutANodeFailOnceNothingElseIsInProgress() {
        desired = 2;
        waitsFor = "no suitable node";
        assertThat(at(0, task("a", "starting", 0))).isInstanceOf(Waiting.class);
        assertThat(at(600, task("a", "starting", 0))).isInstanceOf(Waiting.class);
        assertThat(at(601, task("a", "running", 0))).isInstanceOf(Waiting.class);
        assertThat(at(616, task("a", "running", 0))).isEqualTo(new Failed("no suitable node"));
    }

    @Test
    void aGlobalServiceWithoutAnyNodeHasNotConverged() {
        mode = "global";
        desired = 0;
        waitsFor = "no suitable node";
        assertThat(at(0)).isInstanceOf(Waiting.class);
        assertThat(at(15)).isEqualTo(new Failed("no suitable node"));
    }

    @Test
    void anOldTaskOnALostNodeDoesNotDelayConvergence() {
        convergence = new Convergence(Goal.UPDATE, service());
        assertThat(at(0, task("a", "ending", 0), task("b", "running", 0))).isInstanceOf(Converged.class);
    }
}
