package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class TraceCommandTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                               | its output was read too slowly
            {"error":"the node is stopping"} | it has stopped
            """)
    void aTraceThatIsCutOffBlamesTheReaderOnlyIfTheNodeIsUp(String stats, String message, @TempDir Path directory)
            throws IOException {
        try (var node = new ScriptedNode(directory, ask -> ask.contains("trace") ? "{\"line\":\"#1\"}" : stats)) {
            MemoryCommands.Result result = node.run("trace");

            assertThat(result.err()).contains(message);
            assertThat(result.code()).isOne();
        }
    }
}
