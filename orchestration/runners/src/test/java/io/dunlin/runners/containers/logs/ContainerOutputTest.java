package io.dunlin.runners.containers.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.swarm.TaskOutput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ContainerOutputTest {
    private static final int LIMIT = 256 << 10;

    /** A log in the format of container engines, which split a long line into entries with the same timestamp. */
    private static final class FakeLog implements ContainerLog.Source {
        private static final int MAX_ENTRY = 16 << 10;

        private record Entry(Instant time, String text) {}

        private final List<Entry> entries = new ArrayList<>();
        private final ChronoUnit precision;
        private Instant now = Instant.parse("2026-01-02T03:04:05Z");
        private long bytesSent;

        FakeLog(ChronoUnit precision) {
            this.precision = precision;
        }

        void print(String line) {
            now = now.plus(Duration.ofMillis(70));
            for (int at = 0; at < line.length(); at += MAX_ENTRY) {
                entries.add(new Entry(now, line.substring(at, Math.min(line.length(), at + MAX_ENTRY))));
            }
        }

        @Override
        public InputStream open(String parameter) throws IOException {
            String value = parameter.substring(parameter.indexOf('=') + 1);
            List<Entry> selected;
            if (parameter.startsWith("tail=")) {
                selected = entries.subList(Math.max(0, entries.size() - Integer.parseInt(value)), entries.size());
            } else {
                Instant since = LogPosition.parse(value).time();
                selected = entries.stream()
                        .filter(entry -> entry.time().isAfter(since))
                        .toList();
            }
            var frames = new ByteArrayOutputStream();
            selected.forEach(
                    entry -> frames.writeBytes(frame(1, entry.time().truncatedTo(precision) + " " + entry.text())));
            bytesSent += frames.size();
            return new ByteArrayInputStream(frames.toByteArray());
        }
    }

    private static byte[] frame(int stream, String text) {
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(8 + payload.length)
                .putInt(stream << 24)
                .putInt(payload.length)
                .put(payload)
                .array();
    }

    private final FakeLog log = new FakeLog(ChronoUnit.NANOS);

    @Test
    void showsTheEndOfALargeLogAndSaysWhatIsMissing() throws IOException {
        for (int i = 0; i < 10_000; i++) {
            log.print(i + " " + "x".repeat(900) + "\n");
        }

        List<String> lines =
                new ContainerOutput(log, LIMIT).last(10_000).text().lines().toList();

        assertThat(lines.getFirst()).isEqualTo(ContainerOutput.OMITTED.strip());
        assertThat(lines.subList(1, lines.size())).hasSizeGreaterThan(280).allMatch(line -> line.length() == 905);
        assertThat(lines.getLast()).startsWith("9999 ");
        assertThat(log.bytesSent).isLessThan(3 << 20);
    }

    @Test
    void joinsThePiecesOfALongLineAndCountsThemAsOne() throws IOException {
        String wide = "x".repeat(40_000) + "\n";
        log.print("first\n");
        log.print(wide);

        assertThat(new ContainerOutput(log, LIMIT).last(1).text()).isEqualTo(wide);
        assertThat(new ContainerOutput(log, LIMIT).last(2).text()).isEqualTo("first\n" + wide);
    }

    @Test
    void truncatesALineAboveTheLimitAndContinuesAfterIt() throws IOException {
        log.print("\u0001".repeat(LIMIT) + "\n");
        log.print("next\n");
        var output = new ContainerOutput(log, LIMIT);

        TaskOutput first = output.after(LogPosition.START);

        assertThat(first.text()).endsWith(LogLines.TRUNCATED);
        assertThat(new JsonMapper().writeValueAsBytes(first.text()).length).isBetween(LIMIT - 10, LIMIT + 2);
        assertThat(output.after(LogPosition.parse(first.position())).text()).isEqualTo("next\n");
    }

    @ParameterizedTest
    @EnumSource(names = {"NANOS", "SECONDS"})
    void followingShowsEachLineOnce(ChronoUnit precision) throws IOException {
        var random = new Random(1);
        var engine = new FakeLog(precision);
        var output = new ContainerOutput(engine, 200);
        for (int i = 0; i < 10; i++) {
            engine.print("before\n");
        }
        TaskOutput reply = output.last(0);
        var printed = new StringBuilder();
        var shown = new StringBuilder(reply.text());

        for (int poll = 0; poll < 200; poll++) {
            for (int i = poll < 50 ? random.nextInt(40) : 0; i > 0; i--) {
                String line = "line " + printed.length() + "\n";
                printed.append(line);
                engine.print(line);
            }
            reply = output.after(LogPosition.parse(reply.position()));
            shown.append(reply.text());
        }

        assertThat(shown.toString()).isEqualTo(printed.toString());
    }

    @Test
    void reportsAnErrorOfTheEngineAndAStreamThatBreaksOff() {
        byte[] error = frame(3, "Error grabbing logs: unexpected EOF\n");

        assertThatThrownBy(() -> new ContainerOutput(_ -> new ByteArrayInputStream(error), LIMIT).last(5))
                .hasMessage("Error grabbing logs: unexpected EOF");
        assertThatThrownBy(() -> new ContainerOutput(_ -> new ByteArrayInputStream(error, 0, 12), LIMIT).last(5))
                .hasMessageContaining("ends in the middle of a frame");
    }
}
