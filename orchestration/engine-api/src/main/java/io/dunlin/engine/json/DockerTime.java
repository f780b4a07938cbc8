package io.dunlin.engine.json;

import io.dunlin.common.text.Excerpt;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The time formats of the Engine API. */
public final class DockerTime {
    private static final DateTimeFormatter SHORTEST = rfc3339(0);
    private static final DateTimeFormatter FIXED = rfc3339(9);
    private static final Pattern UNIX = Pattern.compile("(-?[0-9]{1,12})(?:\\.([0-9]{1,9}))?");

    private DockerTime() {}

    private static DateTimeFormatter rfc3339(int minFractionDigits) {
        return new DateTimeFormatterBuilder()
                .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
                .appendFraction(ChronoField.NANO_OF_SECOND, minFractionDigits, 9, true)
                .appendLiteral('Z')
                .toFormatter(Locale.ROOT)
                .withZone(ZoneOffset.UTC);
    }

    /** Formats a time as in JSON answers: RFC 3339 in UTC, without trailing zeros in the fraction. */
    public static String format(Instant time) {
        return SHORTEST.format(time);
    }

    /** Formats a time as in log lines: RFC 3339 in UTC, with nine digits in the fraction. */
    public static String formatFixed(Instant time) {
        return FIXED.format(time);
    }

    /**
     * Parses the value of a query parameter such as {@code since}: Unix seconds with an optional fraction.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static Instant parseUnix(String text) {
        Matcher matcher = UNIX.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("invalid time \"" + Excerpt.of(text)
                    + "\": expected Unix seconds, such as 1700000000 or 1700000000.5");
        }
        String fraction = matcher.group(2) == null ? "" : matcher.group(2);
        return Instant.ofEpochSecond(
                Long.parseLong(matcher.group(1)), Long.parseLong(fraction + "0".repeat(9 - fraction.length())));
    }
}
