package io.dunlin.runners.containers.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.tasks.logs.TaskOutput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ContainerLogTest {
    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");

    private final TreeMap<Integer, ContainerLog.Source> runs = new TreeMap<>();
    private ChronoUnit precision = ChronoUnit.NANOS;
    private Instant now = START;
    private long bytesSent;

    /** One container's log. Like an engine, it selects by exact time, and may report less precise timestamps. */
    private final class Run implements ContainerLog.Source {
        @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
        private record Entry(Instant time, boolean isError, byte[] message) {}

        private final List<Entry> entries = new ArrayList<>();

        Run() {
            runs.put(runs.isEmpty() ? 0 : runs.lastKey() + 1, this);
        }

        void print(String text) {
            now = now.plusMillis(70);
            entries.add(new Entry(now, false, text.getBytes(UTF_8)));
        }

        @Override
        public InputStream open(String parameter) throws IOException {
            String value = parameter.substring(parameter.indexOf('=') + 1);
            List<Entry> selected;
            if (parameter.startsWith("tail=")) {
                selected = entries.subList(Math.max(0, entries.size() - Integer.parseInt(value)), entries.size());
            } else {
                Instant since = Instant.EPOCH.plus(Duration.parse("PT" + value + "S"));
                selected = entries.stream()
                        .filter(entry -> entry.time().isAfter(since))
                        .toList();
            }
            var frames = new ByteArrayOutputStream();
            for (Entry entry : selected) {
                byte[] stamp = (entry.time().truncatedTo(precision) + " ").getBytes(UTF_8);
                frames.writeBytes(ByteBuffer.allocate(8)
                        .putInt((entry.isError() ? 2 : 1) << 24)
                        .putInt(stamp.length + entry.message().length)
                        .array());
                frames.writeBytes(stamp);
                frames.writeBytes(entry.message());
            }
            bytesSent += frames.size();
            return new ByteArrayInputStream(frames.toByteArray());
        }
    }

    private LogPage read(LogQuery query) throws IOException {
        return new ContainerLog(runs, precision).read(query);
    }

    private String readAll(LogQuery query) throws IOException {
        var text = new StringBuilder();
        LogPage page = new LogPage(List.of(), query.cursor(), true);
        while (page.hasMore()) {
            page = read(query.after(page.cursor()));
            page.lines().forEach(line -> text.append(line.text()));
        }
        return text.toString();
    }

    @Test
    void plainTextHasTheEndOfALongLogAndContinuesFromThere() throws IOException {
        var run = new Run();
        for (int i = 0; i < 1000; i++) {
            run.print("x".repeat(1000) + i + "\n");
        }
        TaskOutput end = TaskOutput.read(this::read, "", 10_000, 1500);
        assertThat(end.text()).isEqualTo("x".repeat(1000) + "999\n");

        run.print("next\n");
        assertThat(TaskOutput.read(this::read, end.position(), 10_000, 1500).text())
                .isEqualTo("next\n");
    }

    /** Writes one stream in pieces that end at any byte, and that reach the log some time after they were stamped. */
    private final class Writer {
        private final boolean isError;
        private final StringBuilder written = new StringBuilder();
        private final StringBuilder shown = new StringBuilder();
        private byte[] line = new byte[0];
        private Instant stamp = START;

        Writer(boolean isError) {
            this.isError = isError;
        }

        void writePiece(Run run, Random random) {
            if (line.length == 0) {
                String text = written.length() + "é€😀x".repeat(random.nextInt(30)) + "\n";
                written.append(text);
                line = text.getBytes(UTF_8);
                Instant late = now.minusMillis(random.nextInt(500));
                stamp = late.isAfter(stamp) ? late : stamp;
            } else if (precision == ChronoUnit.SECONDS) {
                stamp = now; // Podman stamps each piece, whereas Docker repeats the first piece's timestamp.
            }
            int length = Math.min(line.length, 4 + random.nextInt(200));
            run.entries.add(new Run.Entry(stamp, isError, Arrays.copyOf(line, length)));
            line = Arrays.copyOfRange(line, length, line.length);
        }

        void finishLine(Run run, Random random) {
            while (line.length > 0) {
                writePiece(run, random);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NANOS", "SECONDS"})
    void aFollowerSeesEveryByteOfBothStreamsOnce(ChronoUnit unit) throws IOException {
        precision = unit;
        for (int seed = 0; seed < 40; seed++) {
            var random = new Random(seed);
            runs.clear();
            var run = new Run();
            List<Writer> writers = List.of(new Writer(false), new Writer(true));
            int maxBytes = List.of(9, 100, 5000).get(seed % 3);
            LogPage page = read(LogQuery.ALL.tail(0));
            for (int poll = 0; poll <= 20 || !page.lines().isEmpty(); poll++) {
                for (int i = poll < 20 ? random.nextInt(6) : 0; i > 0; i--) {
                    now = now.plusMillis(random.nextInt(random.nextBoolean() ? 3 : 1500));
                    writers.get(random.nextInt(5) / 4).writePiece(run, random);
                }
                if (poll == 20 || (poll < 20 && random.nextInt(8) == 0)) {
                    writers.getFirst().finishLine(run, random);
                    writers.getLast().finishLine(run, random);
                    run = new Run();
                }
                page = read(LogQuery.ALL.after(page.cursor()).maxBytes(maxBytes));
                page.lines()
                        .forEach(line ->
                                writers.get(line.isError() ? 1 : 0).shown.append(line.text()));
                assertThat(page.lines().stream()
                                .mapToInt(line -> line.text().getBytes(UTF_8).length)
                                .sum())
                        .isLessThanOrEqualTo(maxBytes);
            }
            for (Writer writer : writers) {
                assertThat(writer.shown.toString()).as("seed %d", seed).isEqualTo(writer.written.toString());
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NANOS", "SECONDS"})
    void theTailCountsLinesAcrossPiecesAndRuns(ChronoUnit unit) throws IOException {
        precision = unit;
        var first = new Run();
        IntStream.range(0, 100).forEach(i -> first.print(i + "\n"));
        first.print("unfinished");
        var second = new Run();
        second.print("a\n");
        IntStream.range(0, 100).forEach(_ -> second.print("x"));
        second.print("\n");
        String wide = "x".repeat(100) + "\n";

        assertThat(readAll(LogQuery.ALL.tail(0))).isEmpty();
        assertThat(readAll(LogQuery.ALL.tail(1))).isEqualTo(wide);
        assertThat(readAll(LogQuery.ALL.tail(2))).isEqualTo("a\n" + wide);
        assertThat(readAll(LogQuery.ALL.tail(5).maxBytes(7))).isEqualTo("98\n99\nunfinished\na\n" + wide);
        assertThat(readAll(LogQuery.ALL.tail(Integer.MAX_VALUE)))
                .isEqualTo(readAll(LogQuery.ALL))
                .startsWith("0\n1\n");
        assertThat(read(LogQuery.ALL.tail(1)).lines()).hasSize(1);
    }

    @Test
    void sinceOmitsEarlierLinesAndLimitsTheTail() throws IOException {
        var run = new Run();
        run.print("old\n");
        run.print("new\n");
        LogQuery query = LogQuery.ALL.since(now);

        assertThat(read(query).lines()).containsExactly(new LogPage.Line(now, false, "new\n"));
        assertThat(readAll(query.tail(5))).isEqualTo("new\n");
        assertThat(readAll(LogQuery.ALL.since(Instant.MAX))).isEmpty();
        assertThat(readAll(LogQuery.ALL.since(Instant.MIN))).isEqualTo("old\nnew\n");
    }

    @Test
    void followingALargeLogTransfersOnlyItsEnd() throws IOException {
        var run = new Run();
        IntStream.range(0, 10_000).forEach(_ -> run.print("x".repeat(99) + "\n"));

        LogPage page = read(LogQuery.ALL.tail(3));
        run.print("more\n");

        assertThat(readAll(LogQuery.ALL.after(page.cursor()))).isEqualTo("more\n");
        assertThat(bytesSent).isLessThan(20_000);
    }

    @Test
    void pagingEndsAlthoughTheTaskWritesFasterThanItIsRead() throws IOException {
        var run = new Run();
        LogPage page = new LogPage(List.of(), "", true);
        for (int i = 0; i < 100 && page.hasMore(); i++) {
            IntStream.range(0, 20).forEach(_ -> run.print("flood\n"));
            page = read(LogQuery.ALL.after(page.cursor()).maxBytes(100));
        }

        assertThat(page.hasMore()).isFalse();
        assertThat(read(LogQuery.ALL.after(page.cursor()).maxBytes(100)).hasMore())
                .isTrue();
    }

    @Test
    void aCursorSurvivesTheRemovalOfItsRun() throws IOException {
        new Run().print("first\n");
        LogQuery next = LogQuery.ALL.after(read(LogQuery.ALL).cursor());
        new Run().print("second\n");
        runs.remove(0);

        assertThat(readAll(next)).isEqualTo("second\n");
        assertThatThrownBy(() -> read(LogQuery.ALL.after("17"))).hasMessageStartingWith("invalid cursor \"17\"");
    }

    @Test
    void damagedStreamsAndCursorsCauseOnlyIoExceptions() throws IOException {
        var run = new Run();
        IntStream.range(0, 5).forEach(i -> run.print("line €" + i + "\n"));
        byte[] intact = run.open("tail=9").readAllBytes();
        byte[] cursor = read(LogQuery.ALL.maxBytes(30)).cursor().getBytes(UTF_8);
        var random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 3000; i++) {
            byte[] stream = Arrays.copyOf(intact, 1 + random.nextInt(intact.length));
            stream[random.nextInt(stream.length)] = (byte) random.nextInt(256);
            byte[] damaged = cursor.clone();
            damaged[random.nextInt(damaged.length)] = (byte) ('0' + random.nextInt(10));
            runs.put(0, _ -> new ByteArrayInputStream(stream));
            try {
                var _ = read(LogQuery.ALL
                        .tail(2)
                        .after(i % 2 == 0 ? "" : new String(damaged, UTF_8))
                        .maxBytes(30));
            } catch (IOException _) {
                refused++;
            }
        }
        assertThat(refused).isBetween(1, 2999);
    }
}
