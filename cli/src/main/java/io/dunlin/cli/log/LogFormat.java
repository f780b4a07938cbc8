package io.dunlin.cli.log;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.log.PrintableText;
import io.dunlin.overlay.input.OneLine;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The format of log output. Each event is one line, except for stack traces in {@link #TEXT}. */
public enum LogFormat {
    /** Human-readable text, such as {@code 2026-01-31T12:00:00.000Z WARN node host1: peers failed: host2}. */
    TEXT {
        @Override
        public String line(Instant time, LogLevel level, String message, @Nullable Throwable failure) {
            String line = TIME.format(time) + " " + level.name() + " " + PrintableText.of(message);
            return failure == null ? line : line + System.lineSeparator() + printable(stack(failure));
        }
    },
    /**
     * One JSON object per event, with {@code time}, {@code level}, {@code message} and, if there is a stack trace,
     * {@code failure}.
     */
    JSON {
        @Override
        public String line(Instant time, LogLevel level, String message, @Nullable Throwable failure) {
            ObjectNode line = JsonNodeFactory.instance
                    .objectNode()
                    .put("time", TIME.format(time))
                    .put("level", level.toString())
                    .put("message", message);
            return OneLine.json((failure == null ? line : line.put("failure", stack(failure))).toString());
        }
    };

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Formats one event, without a trailing line separator. */
    public abstract String line(Instant time, LogLevel level, String message, @Nullable Throwable failure);

    private static String stack(Throwable failure) {
        var stack = new StringWriter();
        failure.printStackTrace(new PrintWriter(stack, true));
        return stack.toString();
    }

    /** Sanitizes and indents a stack trace, so that a multi-line exception message cannot be mistaken for log lines. */
    private static String printable(String stack) {
        var lines = new StringJoiner(System.lineSeparator());
        stack.lines().forEach(line -> {
            boolean isHeader = lines.length() == 0 || line.startsWith("Caused by: ");
            lines.add((isHeader ? "" : "\t") + PrintableText.of(line.startsWith("\t") ? line.substring(1) : line));
        });
        return lines.toString();
    }

    /** Returns the name as written on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
