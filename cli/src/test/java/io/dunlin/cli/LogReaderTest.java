package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cli.output.LogText;
import io.dunlin.daemon.api.reply.LogPageReply;
import io.dunlin.daemon.api.reply.LogPageReply.Line;
import io.dunlin.daemon.api.reply.LogSourcesReply;
import io.dunlin.daemon.api.reply.LogSourcesReply.Source;
import io.dunlin.daemon.api.request.LogRequests.GetLogPage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests {@code service logs} against scripted replies. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class LogReaderTest {
    private static final String NOON = "2026-03-01T12:00:00.000000000Z";
    private static final Source ONE = new Source("a", "web.1", "h1", false, true);
    private static final Source TWO = new Source("b", "web.2", "h2", false, true);

    private final Queue<List<Source>> listings = new ArrayDeque<>();
    private final Queue<LogPageReply> pages = new ArrayDeque<>();
    private final List<GetLogPage> requests = new ArrayList<>();
    private final StringWriter err = new StringWriter();
    private Writer out = new StringWriter();
    private LogText text = new LogText(false, false);
    private boolean isSingleTask;

    private void page(String cursor, boolean hasMore, String... pieces) {
        List<Line> lines = Stream.of(pieces)
                .map(piece -> new Line(NOON, piece.startsWith("E") ? "stderr" : "stdout", piece))
                .toList();
        pages.add(new LogPageReply(lines, cursor, hasMore, "", false));
    }

    /** Follows the logs, if asked to, until the last listing has been read. */
    private boolean read(boolean follows) throws IOException {
        try {
            return new LogReader(
                            _ -> {
                                if (follows && !isSingleTask && listings.size() == 1) {
                                    Thread.currentThread().interrupt();
                                }
                                return new LogSourcesReply("id", isSingleTask, listings.remove());
                            },
                            request -> {
                                requests.add(request);
                                return pages.remove();
                            },
                            new LogReader.Selection(null, "web", 5, null, follows),
                            new LogPrinter(new PrintWriter(out), new PrintWriter(err, true), text::format))
                    .read();
        } finally {
            var _ = Thread.interrupted();
        }
    }

    private static Source finished(Source task, boolean isNodeUp) {
        return new Source(task.id(), task.name(), task.node(), true, isNodeUp);
    }

    @Test
    void piecesAreJoinedAcrossPagesForEachStream() throws IOException {
        listings.add(List.of(ONE, TWO));
        page("1", true, "lo", "Error\n");
        page("2", false, "ng\r\n", "un\u001bfinished");
        page("1", false, "\n");
        assertThat(read(false)).isTrue();
        assertThat(out.toString().lines())
                .containsExactly("web.1@h1 | Error", "web.1@h1 | long", "web.1@h1 | un finished", "web.2@h2 | ");
    }

    @Test
    void rawLinesAreUnchangedAndAnEndlessLineIsNotHeldInMemory() throws IOException {
        text = new LogText(true, true);
        listings.add(List.of(ONE));
        String half = "x".repeat(LogPrinter.MAX_LINE_LENGTH / 2 + 1);
        page("1", false, "a\tb\n", half, half, half);
        assertThat(read(false)).isTrue();
        assertThat(out.toString().lines().map(line -> line.replace(half, "X")))
                .containsExactly(NOON + " a\tb", NOON + " XX", NOON + " X");
    }

    @Test
    void followingContinuesAtTheCursorAndReadsANewTaskFromItsStart() throws IOException {
        listings.addAll(List.of(List.of(ONE), List.of(finished(ONE, true), TWO), List.of(finished(ONE, true), TWO)));
        page("1", true, "one\n");
        page("2", false, "tw");
        page("3", false, "o");
        page("1", true, "three\n");
        page("2", false);
        page("3", false, "four\n");
        assertThat(read(true)).isTrue();
        assertThat(out.toString().lines())
                .containsExactly("web.1@h1 | one", "web.1@h1 | two", "web.2@h2 | three", "web.2@h2 | four");
        assertThat(requests.stream().map(each -> each.task() + " " + each.cursor() + " " + each.tail()))
                .containsExactly("a null 5", "a 1 null", "a 2 null", "b null null", "b 1 null", "b 2 null");
    }

    @Test
    void followingOneTaskEndsWhenItHasFinished() throws IOException {
        isSingleTask = true;
        listings.addAll(List.of(List.of(ONE), List.of(finished(ONE, true), TWO)));
        page("1", true);
        page("2", false);
        page("3", false, "bye\n");
        assertThat(read(true)).isTrue();
        assertThat(out.toString().lines()).containsExactly("web.1@h1 | bye");
    }

    @Test
    void aSilentNodeIsAskedOnceAndFailsTheCommand() throws IOException {
        listings.add(List.of(ONE, new Source("c", "web.3", "h1", false, true), TWO));
        pages.add(new LogPageReply(List.of(), "", false, "node h1 did not respond in time", true));
        page("1", false, "two\n");
        assertThat(read(false)).isFalse();
        assertThat(out.toString().lines()).containsExactly("web.2@h2 | two");
        assertThat(err.toString().lines())
                .containsExactly(
                        "cannot read the log of web.1@h1: node h1 did not respond in time",
                        "cannot read the log of web.3@h1: node h1 did not respond in time");
    }

    @Test
    void aFinishedTaskOnALostNodeIsOnlyAWarning() throws IOException {
        listings.add(List.of(finished(ONE, false)));
        assertThat(read(false)).isTrue();
        assertThat(err.toString().lines()).containsExactly("cannot read the log of web.1@h1: node h1 is down");
    }

    @Test
    void aClosedOutputEndsTheRequests() throws IOException {
        out = Writer.nullWriter();
        out.close();
        listings.addAll(List.of(List.of(ONE), List.of(ONE), List.of(ONE)));
        page("1", true, "one\n");
        assertThat(read(true)).isTrue();
        assertThat(listings).hasSize(2);
    }
}
