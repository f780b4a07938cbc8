package io.dunlin.runners.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogPage.Line;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.tasks.logs.TaskOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests reading stored output, in files that the test writes as the logger and version 0.2.0 would. */
class OutputLogTest {
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    @TempDir
    Path directory;

    private OutputFile file() {
        return new OutputFile(directory.resolve("output"));
    }

    private static String stamped(int micros, String text) {
        return String.format(Locale.ROOT, "<13>1 2026-03-01T12:00:00.%06d+00:00 - t - - - %s\n", micros, text);
    }

    private void append(long segment, byte[] bytes) throws IOException {
        Path path = directory.resolve(segment == 0 ? "output" : "output." + segment);
        Files.write(path, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private void append(String text) throws IOException {
        append(0, text.getBytes(UTF_8));
    }

    private LogPage page(LogQuery query) throws IOException {
        return new OutputLog(file()).page(query).orElseThrow();
    }

    /** Reads pages until there are no more, and returns them as one. */
    private LogPage all(LogQuery query) throws IOException {
        var lines = new ArrayList<Line>();
        for (LogPage page = page(query); ; page = page(query.after(page.cursor()))) {
            assertThat(text(page).length()).isLessThanOrEqualTo(Math.max(query.maxBytes(), 4));
            lines.addAll(page.lines());
            if (!page.hasMore()) {
                return new LogPage(lines, page.cursor(), false);
            }
        }
    }

    private static String text(LogPage page) {
        return page.lines().stream().map(Line::text).collect(Collectors.joining());
    }

    static IntStream seeds() {
        return IntStream.range(0, 12);
    }

    /** The stream arrives in pieces and is cut into segments at random bytes, also inside headers and characters. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aFollowerReadsEveryCharacterOnceWithTheTimeOfItsLine(int seed) throws IOException {
        var random = new Random(seed);
        var lines = new ArrayList<String>();
        var stream = new StringBuilder();
        int unstamped = random.nextInt(20);
        for (int i = 0; i < 100; i++) {
            int repeats = random.nextInt(15) == 0 ? random.nextInt(9000) : random.nextInt(5);
            String line = "aé€\uD83D\uDC26".repeat(repeats) + (random.nextBoolean() ? "" : "x" + i);
            lines.add(line + "\n");
            stream.append(i < unstamped ? line + "\n" : stamped(i, line));
        }
        byte[] bytes = stream.toString().getBytes(UTF_8);
        LogQuery query = LogQuery.ALL.maxBytes(500 + random.nextInt(seed % 2 == 0 ? 500 : 200_000));
        var pieces = new ArrayList<Line>();
        String cursor = "";
        int segment = 0;
        for (int from = 0, to; from < bytes.length; from = to) {
            to = Math.min(bytes.length, from + 1 + random.nextInt(random.nextBoolean() ? 60 : 20_000));
            segment = random.nextInt(8) == 0 ? from : segment;
            append(segment, Arrays.copyOfRange(bytes, from, to));
            LogPage page = all(query.after(cursor));
            pieces.addAll(page.lines());
            cursor = page.cursor();
        }
        assertThat(text(new LogPage(pieces, "", false)).equals(String.join("", lines)))
                .isTrue();
        int number = 0;
        for (Line piece : pieces) {
            assertThat(piece.time()).isEqualTo(number < unstamped ? Instant.EPOCH : NOON.plusNanos(number * 1000L));
            number += piece.text().endsWith("\n") ? 1 : 0;
        }
        for (int tail : new int[] {0, 1, 37, 100, 101}) {
            String expected = String.join("", lines.subList(Math.max(0, 100 - tail), 100));
            assertThat(text(all(query.tail(tail))).equals(expected))
                    .as("tail " + tail)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void arbitraryBytesAreReadToTheEnd(int seed) throws IOException {
        var random = new Random(seed);
        byte[] bytes = stamped(1, "text").repeat(100).getBytes(UTF_8);
        for (int i = 0; i < 100 * seed; i++) {
            bytes[random.nextInt(bytes.length - 1)] = (byte) random.nextInt(256);
        }
        append(0, bytes);
        assertThat(all(LogQuery.ALL.maxBytes(1 + random.nextInt(40))).cursor()).isEqualTo("" + bytes.length);
    }

    @Test
    void sinceOmitsOlderLinesButNotThoseWithoutATime() throws IOException {
        append("plain\n" + stamped(1, "one") + stamped(2, "two") + stamped(3, "three"));
        assertThat(text(all(LogQuery.ALL.since(NOON.plusNanos(2000))))).isEqualTo("plain\ntwo\nthree\n");
        assertThat(text(all(LogQuery.ALL.since(NOON.plusNanos(3000)).tail(2)))).isEqualTo("three\n");
    }

    @Test
    void aReaderFinishesAlthoughTheProgramWritesFaster() throws IOException {
        append(stamped(1, "old").repeat(3));
        LogQuery query = LogQuery.ALL.maxBytes(10);
        LogPage page = page(query);
        for (int i = 0; i < 2; i++) {
            assertThat(page.hasMore()).isTrue();
            append(stamped(2, "new").repeat(3));
            page = page(query.after(page.cursor()));
        }
        assertThat(page.hasMore()).isFalse();
        assertThat(text(all(query.after(page.cursor())))).isEqualTo("new\n".repeat(6));
    }

    @Test
    void aReaderThatFellBehindIsToldSoAndContinuesAtAWholeLine() throws IOException {
        append(stamped(1, "one"));
        String cursor = page(LogQuery.ALL).cursor();
        Files.delete(file().path());
        append(1000, (stamped(2, "cut").substring(20) + stamped(3, "three")).getBytes(UTF_8));

        assertThat(text(all(LogQuery.ALL.after(cursor)))).isEqualTo(OutputReader.DROPPED + "three\n");
        assertThat(text(all(LogQuery.ALL))).isEqualTo("three\n");
    }

    /** A program of version 0.2.0 keeps its output file open while the node trims it. */
    @Test
    void trimmingAnOpenFileNeitherRepeatsNorLosesLinesForAFollower() throws IOException {
        try (var program = Files.newOutputStream(file().path(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            String cursor = "";
            for (int round = 0; round < 5; round++) {
                program.write(("round " + round + "\n").repeat(1000).getBytes(UTF_8));
                cursor = all(LogQuery.ALL.after(cursor)).cursor();
                program.write("before\n".getBytes(UTF_8));
                file().trim(4000);
                program.write("after\n".getBytes(UTF_8));
                assertThat(text(all(LogQuery.ALL.after(cursor)))).isEqualTo("before\nafter\n");
                assertThat(text(all(LogQuery.ALL)).length()).isBetween(900, 4000);
            }
        }
    }

    @Test
    void theNextRunStartsOnALineOfItsOwn() throws IOException {
        append("no line break");
        assertThat(text(all(LogQuery.ALL.tail(1)))).isEqualTo("no line break");
        file().endLine();
        file().endLine();
        append(stamped(1, "next"));
        assertThat(all(LogQuery.ALL).lines())
                .containsExactly(
                        new Line(Instant.EPOCH, false, "no line break\n"),
                        new Line(NOON.plusNanos(1000), false, "next\n"));
    }

    @Test
    void plainTextHasNoHeaders() throws IOException {
        append(stamped(1, "one") + stamped(2, "two") + "thr");
        TaskOutput.Log log = query -> new OutputLog(file()).page(query).orElseThrow();
        TaskOutput first = TaskOutput.read(log, "0", 0, 1000);
        append("ee\n");
        assertThat(List.of(
                        first.text(),
                        TaskOutput.read(log, first.position(), 0, 1000).text(),
                        TaskOutput.read(log, "", 2, 1000).text()))
                .containsExactly("one\ntwo\nthr", "ee\n", "two\nthree\n");
    }

    @Test
    void aMissingLogIsEmptyAndAnInvalidCursorIsRejected() throws IOException {
        assertThat(new OutputLog(file()).page(LogQuery.ALL)).isEmpty();
        append("one\n");
        assertThat(page(LogQuery.ALL.after("999999999999999999")))
                .isEqualTo(new LogPage(List.of(), "9".repeat(18), false));
        assertThatIllegalArgumentException().isThrownBy(() -> page(LogQuery.ALL.after("-1")));
    }
}
