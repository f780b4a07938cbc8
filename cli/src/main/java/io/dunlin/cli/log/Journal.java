package io.dunlin.cli.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Supports logging to the systemd journal through standard output and error. The journal reads the priority of each line from a
 * numeric prefix (sd-daemon(3)).
 */
final class Journal {
    private static final Path STANDARD_OUTPUT = Path.of("/proc/self/fd/1");
    private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");

    private Journal() {}

    static boolean isStandardOutput() {
        return isJournalStream(System.getenv("JOURNAL_STREAM"), STANDARD_OUTPUT);
    }

    /** Returns whether standard error is connected to the journal. */
    static boolean isStandardError() {
        return isJournalStream(System.getenv("JOURNAL_STREAM"), STANDARD_ERROR);
    }

    /**
     * Returns whether a file descriptor refers to the journal stream.
     *
     * @param stream the value of {@code JOURNAL_STREAM} (device and inode), or null if it is not set
     */
    static boolean isJournalStream(@Nullable String stream, Path descriptor) {
        if (stream == null) {
            return false;
        }
        try {
            Map<String, Object> file = Files.readAttributes(descriptor, "unix:dev,ino");
            return stream.equals(file.get("dev") + ":" + file.get("ino"));
        } catch (IOException | RuntimeException e) {
            return false; // not Linux
        }
    }

    /** Prefixes each line with its priority. */
    static String lines(LogLevel level, String text) {
        String priority = switch (level) {
            case ERROR -> "<3>";
            case WARN -> "<4>";
            case INFO -> "<6>";
            case DEBUG, TRACE -> "<7>";
        };
        return text.lines().map(priority::concat).collect(Collectors.joining(System.lineSeparator()));
    }
}
