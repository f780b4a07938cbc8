package io.dunlin.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the demo finds its programs, and which environment they get. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs a shell")
class ToolsTest {
    private static String run(Map<String, String> environment, String... command) throws IOException {
        var process = new ProcessBuilder(command);
        process.environment().clear();
        process.environment().putAll(environment);
        try (var programs = new Programs()) {
            return programs.run(Duration.ofSeconds(30), process).output().strip();
        }
    }

    @Test
    void theStandardDirectoriesFollowTheUsersOwn(@TempDir Path own) throws IOException {
        Path program = Files.writeString(own.resolve("ip"), "#!/bin/sh\necho \"$PATH\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));

        assertThat(run(Map.of("PATH", own.toString()), "ip"))
                .startsWith(own + ":")
                .contains(":/usr/sbin:", ":/sbin:");
    }

    @Test
    void programsKeepOnlyTheCharsetOfTheUsersLocale() throws IOException {
        assertThat(run(Map.of("LC_ALL", "tr_TR.UTF-8"), "env").lines())
                .contains("LC_CTYPE=tr_TR.UTF-8", "LC_MESSAGES=C", "LC_NUMERIC=C")
                .noneMatch(line -> line.startsWith("LC_ALL"));
    }
}
