package io.dunlin.runners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskRunnersTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "other/output, true",
        "tasks/notes.txt, true",
        "tasks/report/notes.txt, true",
        "tasks/report/output, true",
        "tasks/report/status, true",
        "tasks/ID, true",
        "tasks/ID/notes.txt, true",
        "tasks/ID/output.bak, true",
        "tasks/ID/mount/notes.txt, true",
        "tasks/ID/output, false",
        "tasks/ID/output.4096, false",
        "tasks/ID/started, false",
        "tasks/ID/started.new, false",
        "tasks/ID/logger, false",
        "tasks/ID/status, false",
        "tasks/ID/hosts, false",
        "tasks/ID/resolv.conf, false",
        "tasks/ID/nsswitch.conf, false"
    })
    void aSweepDeletesOnlyTheFilesOfTasks(String name, boolean stays) throws IOException {
        Path file = directory.resolve(name.replace("ID", taskId(1)));
        Files.createDirectories(file.getParent());
        Files.writeString(file, "text");

        TaskRunners.programs(directory).sweep(Set.of());

        assertThat(Files.exists(file)).isEqualTo(stays);
        assertThat(Files.exists(file.getParent())).isEqualTo(stays);
    }

    @Test
    void aTaskThatCannotBeRemovedDoesNotProtectTheOthers() throws IOException {
        for (int task = 1; task <= 2; task++) {
            Files.createDirectories(directory.resolve("tasks/" + taskId(task) + "/status/filled"));
        }
        Path other = Files.createDirectory(directory.resolve("tasks/" + taskId(3)));

        assertThatThrownBy(() -> TaskRunners.programs(directory).sweep(Set.of()))
                .isInstanceOfSatisfying(
                        IOException.class, e -> assertThat(e.getSuppressed()).hasSize(1));
        assertThat(other).doesNotExist();
    }

    private static String taskId(int number) {
        return "dlt%012drunners%03d".formatted(ProcessHandle.current().pid(), number);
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
