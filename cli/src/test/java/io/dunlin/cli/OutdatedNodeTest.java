package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands against the replies of versions 0.3.0 and 0.2.0 to an unknown request. */
@Timeout(30)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class OutdatedNodeTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "unknown request 'explain': expected 'ask' to be one of swarm, status",
                "a request is {'ask':'swarm-init'}, {'ask':'swarm-leave'}"
            })
    void aCommandThatTheNodeDoesNotKnowSaysToUpgradeIt(String error, @TempDir Path directory) throws IOException {
        try (var node = new ScriptedNode(directory, _ -> "{\"error\":\"" + error.replace("'", "\\\"") + "\"}")) {
            for (String line : List.of("explain db:80", "flows", "capture -w " + directory.resolve("out"))) {
                MemoryCommands.Result result = node.run(line);

                assertThat(result.err()).contains("upgrade the node").doesNotContain("ask");
                assertThat(result.code()).isEqualTo(2);
            }
        }
    }
}
