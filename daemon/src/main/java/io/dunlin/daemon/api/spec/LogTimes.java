package io.dunlin.daemon.api.spec;

import io.dunlin.common.text.Excerpt;
import io.dunlin.swarm.spec.Durations;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats the times of log lines, in the forms that {@code docker service logs} uses. */
public final class LogTimes {
    private static final DateTimeFormatter FIXED_WIDTH = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final Pattern UNIX_TIME = Pattern.compile("(\\d{1,11})(?:\\.(\\d{1,9}))?");
    private static final Pattern DATE = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(T[\\d:.]+)?(Z|[+-]\\d\\d:\\d\\d)?");

    private LogTimes() {}

    /** Formats a time in UTC with nine fractional digits, so that the texts sort like the times. */
    public static String format(Instant time) {
        return FIXED_WIDTH.format(time);
    }

    /**
     * Parses a duration before the present, a Unix time in seconds, or a date with an optional time and offset.
     *
     * @param clock provides the present, and the time zone of a date without an offset
     * @throws IllegalArgumentException if the text is invalid
     */
    public static Instant parse(String text, Clock clock) {
        try {
            Matcher unix = UNIX_TIME.matcher(text);
            if (unix.matches()) {
                String nanos = ((unix.group(2) == null ? "" : unix.group(2)) + "000000000").substring(0, 9);
                return Instant.ofEpochSecond(Long.parseLong(unix.group(1)), Long.parseLong(nanos));
            }
            Matcher date = DATE.matcher(text);
            if (!date.matches()) {
                return clock.instant().minus(Durations.parse(text));
            }
            LocalDateTime local = date.group(2) == null
                    ? LocalDate.parse(date.group(1)).atStartOfDay()
                    : LocalDateTime.parse(date.group(1) + date.group(2));
            return date.group(3) == null
                    ? local.atZone(clock.getZone()).toInstant()
                    : OffsetDateTime.of(local, ZoneOffset.of(date.group(3))).toInstant();
        } catch (DateTimeException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "\"" + Excerpt.of(text) + "\": expected a duration of up to 8760h such as 10m, a time such as"
                            + " 2026-03-01T12:00:00Z, or a Unix time",
                    e);
        }
    }
}
