package io.dunlin.runners.containers;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A place in a container's log. A time alone cannot name one: the pieces of a long line share a timestamp, and Podman before 5.8 reports
 * whole seconds.
 *
 * @param time the latest timestamp before this place
 * @param entries how many entries with that timestamp precede this place
 */
record LogPosition(Instant time, int entries) {
    static final LogPosition START = new LogPosition(Instant.EPOCH, 0);

    /** Earlier releases wrote no count. */
    private static final Pattern FORMAT = Pattern.compile("(\\d{1,12})\\.(\\d{9})(?:\\+(\\d{1,9}))?");

    /** Engines differ in whether {@code since} is inclusive, and in how they round it. */
    private static final Duration OVERLAP = Duration.ofMillis(1);

    static LogPosition parse(String text) throws IOException {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IOException(
                    "invalid position \"" + text + "\": expected one that an earlier reply gave for this task");
        }
        return new LogPosition(
                Instant.ofEpochSecond(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))),
                parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3)));
    }

    /** Returns the position after one more entry. Stdout and stderr are stamped independently, so time can go backwards. */
    LogPosition after(Instant stamp) {
        return stamp.isBefore(time) ? this : new LogPosition(stamp, stamp.equals(time) ? entries + 1 : 1);
    }

    /** Returns a value of the parameter {@code since} that includes all entries from this time on. */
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
