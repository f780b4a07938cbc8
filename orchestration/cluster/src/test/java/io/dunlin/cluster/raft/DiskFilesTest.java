package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DiskFilesTest {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void appendsSurviveARestartAndReplaceDiscardsTheOldContent(@TempDir Path parent) throws Exception {
        Path directory = parent.resolve("managers");
        try (var files = new DiskFiles(directory)) {
            assertThat(files.read("log")).isEmpty();
            files.append("log", new byte[] {1, 2});
            files.force("log");
            files.append("log", new byte[] {3});
        }
        try (var files = new DiskFiles(directory)) {
            files.append("log", new byte[] {4});
            assertThat(files.read("log")).hasValue(new byte[] {1, 2, 3, 4});
            files.replace("log", new byte[] {5});
            files.append("log", new byte[] {6});
            assertThat(files.read("log")).hasValue(new byte[] {5, 6});
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("log"))))
                .isEqualTo("rw-------");
    }

    @Test
    void writesFailAfterClose(@TempDir Path directory) throws Exception {
        var files = new DiskFiles(directory);
        files.close();
        assertThatThrownBy(() -> files.replace("log", new byte[1])).hasMessageEndingWith(" is closed");
        assertThatThrownBy(() -> files.append("log", new byte[1])).hasMessageEndingWith(" is closed");
        assertThat(directory).isEmptyDirectory();
    }
}
