package io.dunlin.runners.containers.logs;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in a container's log. A timestamp alone is not sufficient, because all parts of a split line have the same
 * timestamp, and Podman before 5.8 reports only whole seconds.
 *
 * @param time the latest timestamp before this position
 * @param entries the number of log entries with that timestamp before this position
 */
record LogPosition(Instant time, int entries) {
    static final LogPosition START = new LogPosition(Instant.EPOCH, 0);

    /** The string form of a position. The entry count is optional because earlier releases omit it. */
    private static final Pattern FORMAT = Pattern.compile("(\\d{1,12})\\.(\\d{9})(?:\\+(\\d{1,9}))?");

    /**
     * The safety margin subtracted from the {@code since} query parameter. Container engines round this parameter
     * differently, and not all of them treat it as inclusive.
     */
    private static final Duration OVERLAP = Duration.ofMillis(1);

    static LogPosition parse(String text) throws IOException {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IOException(
                    "invalid position \"" + text + "\": expected a position from an earlier reply for this task");
        }
        return new LogPosition(
                Instant.ofEpochSecond(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))),
                parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3)));
    }

    /**
     * Returns the position after the next log entry, given its timestamp. Stdout and stderr are timestamped
     * independently, so timestamps can go backward.
     */
    LogPosition after(Instant stamp) {
        return stamp.isBefore(time) ? this : new LogPosition(stamp, stamp.equals(time) ? entries + 1 : 1);
    }

    /**
     * Returns a value for the {@code since} query parameter that selects all log entries at or after this position's
     * timestamp.
     */
    String since() {
        Instant earlier = time.minus(OVERLAP);
        return seconds(earlier.isBefore(Instant.EPOCH) ? Instant.EPOCH : earlier);
    }

    private static String seconds(Instant time) {
        return String.format(Locale.ROOT, "%d.%09d", time.getEpochSecond(), time.getNano());
    }

    @Override
    public String toString() {
        return seconds(time) + "+" + entries;
    }
}
