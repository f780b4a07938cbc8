package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class ServiceLogsCommandTest {
    private static String reply(String request) {
        return """
                {"tasks":[{"id":"a","name":"web.1","node":"h1","text":"one\\n","position":"%s"}]}""".formatted(request.contains("web") ? "4" : "");
    }

    @Test
    void jsonPrintsTheSnapshotAndFailsIfATaskHasOnlyAnError(@TempDir Path directory) throws IOException {
        try (var node = new ScriptedNode(directory, ServiceLogsCommandTest::reply)) {
            MemoryCommands.Result result = node.run("service logs --json web");
            assertThat(result.out()).contains("\"web.1\"", "\"one\\n\"");
            assertThat(result.code()).isZero();

            assertThat(node.run("service logs --json db").code()).isOne();
        }
    }
}
