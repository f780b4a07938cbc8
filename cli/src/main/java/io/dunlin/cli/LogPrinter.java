package io.dunlin.cli;

import io.dunlin.common.log.PrintableText;
import io.dunlin.daemon.api.reply.LogPageReply.Line;
import io.dunlin.daemon.api.reply.LogSourcesReply.Source;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints pages of task logs, joining the pieces of long lines. Not thread-safe. */
final class LogPrinter {
    /** The length at which an incomplete line is printed anyway, which bounds the memory for each task. */
    static final int MAX_LINE_LENGTH = 1 << 20;

    private final PrintWriter out;
    private final PrintWriter err;
    private final Format format;
    private final Map<Stream, Pending> pending = new LinkedHashMap<>();

    /** Formats a whole line, whose text has no line break. */
    interface Format {
        String apply(Source task, Line line) throws IOException;
    }

    private record Stream(String task, String name) {}

    /** The pieces of a line that have arrived so far. */
    private record Pending(Source task, Line first, StringBuilder text) {}

    LogPrinter(PrintWriter out, PrintWriter err, Format format) {
        this.out = out;
        this.err = err;
        this.format = format;
    }

    void print(Source task, List<Line> pieces) throws IOException {
        for (Line piece : pieces) {
            var stream = new Stream(task.id(), piece.stream());
            StringBuilder text = pending.computeIfAbsent(stream, _ -> new Pending(task, piece, new StringBuilder()))
                    .text();
            boolean isLast = piece.text().endsWith("\n");
            text.append(piece.text(), 0, piece.text().length() - (isLast ? 1 : 0));
            if (isLast || text.length() > MAX_LINE_LENGTH) {
                print(stream);
            }
        }
        out.flush();
    }

    /** Prints the incomplete last lines of a task, whose log is not going to be read further. */
    void finish(String task) throws IOException {
        for (Stream stream : List.copyOf(pending.keySet())) {
            if (stream.task().equals(task)) {
                print(stream);
            }
        }
        out.flush();
    }

    private void print(Stream stream) throws IOException {
        Pending line = pending.remove(stream);
        if (line != null) {
            var whole = new Line(line.first().time(), stream.name(), line.text().toString());
            out.print(format.apply(line.task(), whole) + System.lineSeparator()); // println would flush each line
        }
    }

    void warn(Source task, String reason) {
        err.println(PrintableText.of("cannot read the log of " + task.name() + "@" + task.node() + ": " + reason));
    }

    /** Returns whether the output cannot be written, usually because the reader of a pipe has exited. */
    boolean isClosed() {
        return out.checkError();
    }
}
