package io.dunlin.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

class LogFormatTest {
    private static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");

    @Test
    void textHasTimeLevelAndMessage() {
        assertThat(LogFormat.TEXT.line(NOON, LogLevel.WARN, "node host1: peers failed: host2", null))
                .isEqualTo("2026-01-31T12:00:00.000Z WARN node host1: peers failed: host2");
    }

    @Test
    void anUntrustedNameInjectsNoLineOrControlSequence() {
        assertThat(LogFormat.TEXT.line(NOON, LogLevel.INFO, "peers joined: a\nb\u001b[2J\u009b", null))
                .isEqualTo("2026-01-31T12:00:00.000Z INFO peers joined: a b [2J ");
    }

    @Test
    void anExceptionMessageInjectsNoLine() {
        var failure =
                new IOException("gone\n2026-01-31T12:00:01.000Z ERROR all is lost\u001b[2J", new IOException("far"));
        assertThat(LogFormat.TEXT.line(NOON, LogLevel.WARN, "node host1", failure))
                .contains("\tat io.dunlin.cli.log.", "\nCaused by: java.io.IOException: far")
                .contains("\n\t2026-01-31T12:00:01.000Z ERROR all is lost [2J")
                .doesNotContain("\u001b");
    }

    /** A terminal interprets U+009B as the start of a control sequence, and JSON does not require escaping it. */
    @Test
    void jsonEscapesControlCharactersLosslessly() throws IOException {
        String line = LogFormat.JSON.line(NOON, LogLevel.WARN, "a\u009b2J\u001b[2Jü", null);
        assertThat(line).doesNotContain("\u009b", "\u001b").contains("ü");
        assertThat(JsonMapper.builder().build().readValue(line, Map.class).get("message"))
                .isEqualTo("a\u009b2J\u001b[2Jü");
    }

    @Test
    void jsonIsOneLineAlsoWithAFailure() throws IOException {
        String line = LogFormat.JSON.line(NOON, LogLevel.ERROR, "a \"name\"\nof two lines", new IOException("gone"));
        assertThat(line).doesNotContain("\n");
        Map<?, ?> event = JsonMapper.builder().build().readValue(line, Map.class);
        assertThat(event.get("time")).isEqualTo("2026-01-31T12:00:00.000Z");
        assertThat(event.get("level")).isEqualTo("error");
        assertThat(event.get("message")).isEqualTo("a \"name\"\nof two lines");
        assertThat(event.get("failure")).asString().startsWith("java.io.IOException: gone");
    }

    @Test
    void levelsAreThoseThatSlf4jGivesToTheJdk() {
        assertThat(LogLevel.of(Level.SEVERE.intValue())).isEqualTo(LogLevel.ERROR);
        assertThat(LogLevel.of(Level.FINE.intValue())).isEqualTo(LogLevel.DEBUG);
        assertThat(LogLevel.of(Level.FINEST.intValue())).isEqualTo(LogLevel.TRACE);
    }
}
