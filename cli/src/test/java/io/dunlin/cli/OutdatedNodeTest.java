package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands against a node that does not know their requests. */
@Timeout(30)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class OutdatedNodeTest {
    @Test
    void aCommandThatTheNodeDoesNotKnowSaysToUpgradeIt(@TempDir Path directory) throws IOException {
        String error = "unknown request 'explain': expected 'ask' to be one of swarm, status";
        try (var node = new ScriptedNode(directory, _ -> "{\"error\":\"" + error.replace("'", "\\\"") + "\"}")) {
            for (String line : List.of("explain db:80", "flows", "capture -w " + directory.resolve("out"))) {
                MemoryCommands.Result result = node.run(line);

                assertThat(result.err()).contains("upgrade the node").doesNotContain("ask");
                assertThat(result.code()).isEqualTo(2);
            }
        }
    }
}
