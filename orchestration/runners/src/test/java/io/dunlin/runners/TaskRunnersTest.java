package io.dunlin.runners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskRunnersTest {
    @TempDir
    Path directory;

    @Test
    void theProgramRunnerLeavesOtherFilesInItsDirectoryAlone() throws IOException {
        Path other = Files.createDirectory(directory.resolve("other"));

        TaskRunners.programs(directory).sweep(Set.of());

        assertThat(other).exists();
    }

    @Test
    void aTaskThatCannotBeRemovedDoesNotProtectTheOthers() throws IOException {
        for (String task : List.of("stuck1", "stuck2")) {
            Files.createDirectories(directory.resolve("tasks/" + task + "/not/empty"));
        }
        Path other = Files.createDirectory(directory.resolve("tasks/other"));

        assertThatThrownBy(() -> TaskRunners.programs(directory).sweep(Set.of()))
                .isInstanceOfSatisfying(
                        IOException.class, e -> assertThat(e.getSuppressed()).hasSize(1));

        assertThat(other).doesNotExist();
    }

    @Test
    void theContainerRunnerWaitsForItsSocket() {
        Path socket = directory.resolve("podman.sock");

        assertThat(TaskRunners.containers(socket).waitsFor().orElseThrow()).contains(socket.toString());
    }

    @Test
    void aSocketOfAnUnknownEngineIsRefused() {
        assertThatThrownBy(() -> TaskRunners.containers(directory.resolve("containerd.sock")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("docker.sock or podman.sock");
    }
}
