package io.dunlin.runners.containers.logs;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in a task's log. An engine selects entries only by time, and stamps the two streams independently, so
 * timestamps increase only within a stream. Each stream therefore has its own mark.
 *
 * @param run the number of the task's run
 */
record LogCursor(int run, Mark out, Mark error) {
    /** The longest time expected between stamping an entry and writing it to the log. */
    static final Duration WRITE_DELAY = Duration.ofSeconds(2);

    /** The margin of the {@code since} parameter. Engines round it differently, and not all treat it as inclusive. */
    private static final Duration OVERLAP = Duration.ofMillis(1);

    private static final String MARK = "_(\\d{1,12})\\.(\\d{9})\\+(\\d{1,18})(o?)";
    private static final Pattern FORMAT = Pattern.compile("(\\d{1,9})" + MARK + MARK);

    /**
     * A position in one stream.
     *
     * @param bytes the number of message bytes with this timestamp before the position. The pieces of a long line share
     *     a timestamp, and so do all entries of one second with Podman before 5.8
     * @param isOpen whether the position is in the middle of a line
     */
    record Mark(Instant time, long bytes, boolean isOpen) {
        static Mark at(Instant time) {
            return new Mark(time, 0, false);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT, "_%d.%09d+%d%s", time.getEpochSecond(), time.getNano(), bytes, isOpen ? "o" : "");
        }
    }

    /** Returns the position before the first entry of a run that is not older than the given time. */
    static LogCursor at(int run, Instant time) {
        return new LogCursor(run, Mark.at(time), Mark.at(time));
    }

    static LogCursor parse(String text) throws IOException {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IOException(
                    "invalid cursor \"" + text + "\": expected the cursor of an earlier page of this task's log");
        }
        return new LogCursor(Integer.parseInt(parts.group(1)), mark(parts, 2), mark(parts, 6));
    }

    private static Mark mark(Matcher parts, int group) {
        return new Mark(
                Instant.ofEpochSecond(Long.parseLong(parts.group(group)), Long.parseLong(parts.group(group + 1))),
                Long.parseLong(parts.group(group + 2)),
                !parts.group(group + 3).isEmpty());
    }

    Mark mark(boolean isError) {
        return isError ? error : out;
    }

    LogCursor with(boolean isError, Mark mark) {
        return isError ? new LogCursor(run, out, mark) : new LogCursor(run, mark, error);
    }

    /** Returns the value of the {@code since} parameter that selects all entries after this position. */
    String since() {
        Instant earlier = (out.time().isBefore(error.time()) ? out.time() : error.time()).minus(OVERLAP);
        Instant time = earlier.isBefore(Instant.EPOCH) ? Instant.EPOCH : earlier;
        return String.format(Locale.ROOT, "%d.%09d", time.getEpochSecond(), time.getNano());
    }

    /** Moves each mark forward to the given time, if it is earlier. */
    LogCursor notBefore(Instant time) {
        return new LogCursor(
                run,
                out.time().isBefore(time) ? Mark.at(time) : out,
                error.time().isBefore(time) ? Mark.at(time) : error);
    }

    /**
     * Moves the mark of a silent stream close to the other, so that the next request does not fetch the whole log. A
     * mark within a line stays, because Docker gives the rest of the line the same timestamp.
     */
    LogCursor caughtUp() {
        return new LogCursor(run, follow(out, error), follow(error, out));
    }

    private static Mark follow(Mark own, Mark other) {
        Instant time = other.time().minus(WRITE_DELAY);
        return own.isOpen() || !own.time().isBefore(time) ? own : Mark.at(time);
    }

    @Override
    public String toString() {
        return run + out.toString() + error;
    }
}
