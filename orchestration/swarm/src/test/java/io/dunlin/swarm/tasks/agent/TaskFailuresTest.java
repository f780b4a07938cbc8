package io.dunlin.swarm.tasks.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Loop;
import io.dunlin.swarm.TaskOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what happens to a task when one of its agent's threads fails. */
@Timeout(120)
class TaskFailuresTest {
    @Test
    void aTaskWhoseSupervisorFailsGetsAnotherOneAndIsNotStartedAgain() {
        try (var node = new ScriptedNode()) {
            node.canAdopt = false;
            node.assign(ScriptedNode.PROGRAM);
            node.advance(10);
            Loop first = node.loop("dunlin-task-" + ScriptedNode.TASK);

            first.inject(new AssertionError("injected"));
            node.advance(10);

            assertThat(node.time.failures).hasSize(1);
            assertThat(node.loop(first.name())).isNotSameAs(first);
            assertThat(node.runs).hasSize(1);
            assertThat(node.status()).startsWith("RUNNING");
            node.unassign();
            node.advance(60);
            assertThat(node.runs.getFirst().isEnded).isTrue();
        }
    }

    @Test
    void aReportIsSentAgainIfItsThreadFails() {
        try (var node = new ScriptedNode()) {
            node.changeErrors.add(new OutOfMemoryError("injected"));
            node.assign(ScriptedNode.PROGRAM);
            node.advance(10);
            node.changeErrors.add(new OutOfMemoryError("injected"));
            node.canStart = false;
            node.exit(3);

            assertThat(node.time.failures).hasSize(2);
            assertThat(node.status()).contains("exit code 3");
        }
    }

    @Test
    void anErrorInAProbeIsRecordedAsAnUnknownResult() {
        try (var node = new ScriptedNode()) {
            node.assign(ScriptedNode.PROGRAM.set(TaskOption.HEALTH_CMD, List.of("check")));
            node.advance(60);
            node.probe = _ -> {
                throw new NoClassDefFoundError("a replaced jar");
            };
            node.advance(60);

            assertThat(node.status()).contains("a replaced jar");
            assertThat(node.time.failures).isEmpty();
        }
    }
}
