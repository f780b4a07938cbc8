package io.dunlin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands whose standard output fails. */
@Timeout(30)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class StandardOutputTest {
    private static final String STATUS = """
            {"node":"h1","dataPath":"","peers":[],"networks":[],"services":[],"waiting":[],"problems":[]}""";

    @TempDir
    Path directory;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @ParameterizedTest
    @ValueSource(strings = {"status --check", "status --watch", "trace"})
    void aCommandEndsQuietlyWhenItsReaderHasExited(String line) throws IOException {
        int code = run(line, "Broken pipe");

        assertThat(err.toString(UTF_8)).isEmpty();
        assertThat(code).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"status --check", "status --watch", "trace", "trace --help"})
    void aCommandFailsOnAFullDisk(String line) throws IOException {
        int code = run(line, "No space left on device");

        assertThat(err.toString(UTF_8).lines())
                .containsExactly("cannot write standard output: No space left on device");
        assertThat(code).isOne();
    }

    private int run(String line, String reason) throws IOException {
        var out = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw new IOException(reason);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                write(0);
            }
        };
        try (var node = new ScriptedNode(directory, StandardOutputTest::reply)) {
            return Main.run(out, err, () -> Terminal.NONE, node.arguments(line));
        }
    }

    /** The trace has no end marker, so a command that reads on after the first line fails. */
    private static String reply(String request) {
        if (request.contains("trace")) {
            return "{\"line\":\"#1\"}";
        }
        return request.contains("status") ? STATUS : "{\"error\":\"not supported\"}";
    }
}
