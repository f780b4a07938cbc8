package io.dunlin.runners.containers.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class ContainerStateTest {
    private static final String NEVER = "0001-01-01T00:00:00Z";
    private static final String ONCE = "2026-01-02T03:04:05Z";

    private static ContainerState state(String started, String finished, long pid) {
        ObjectNode container = TaskEngine.object();
        container
                .putObject("State")
                .put("StartedAt", started)
                .put("FinishedAt", finished)
                .put("Pid", pid)
                .put("ExitCode", 0);
        return ContainerState.of(container);
    }

    @Test
    void anInitializedContainerIsNotRunning() {
        assertThat(state(NEVER, NEVER, 7).isRunning()).isFalse();
        assertThat(state(ONCE, NEVER, 7).isRunning()).isTrue();
    }

    @Test
    void aContainerThatVanishedWithItsHostHasNotSucceeded() {
        assertThat(state(ONCE, NEVER, 0).exitCode()).isEqualTo(ContainerState.KILLED);
        assertThat(state(ONCE, ONCE, 0).exitCode()).isZero();
    }

    @Test
    void aProcessOutsideTheContainerIsNeverSignaled() {
        var container = new Container("0123456789abcdef", "web.1.abc", "abc", 0, 0, "running");

        assertThat(ContainerProcess.find(container, ProcessHandle.current().pid()))
                .isEmpty();
    }
}
