package io.dunlin.swarm.spec;

import io.dunlin.cluster.state.Heartbeat;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations as Docker does, such as {@code 500ms} or {@code 1m30s}. */
public final class Durations {
    /** The longest duration that any setting accepts. It does not overflow when converted to nanoseconds. */
    public static final Duration MAX = Duration.ofDays(365);

    private static final int MAX_LENGTH = 64;
    private static final Pattern PART = Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|us|ms|s|m|h)");
    private static final List<Map.Entry<String, Long>> UNITS = List.of(
            Map.entry("h", 3_600_000_000_000L),
            Map.entry("m", 60_000_000_000L),
            Map.entry("s", 1_000_000_000L),
            Map.entry("ms", 1_000_000L),
            Map.entry("us", 1_000L),
            Map.entry("ns", 1L));

    private Durations() {}

    /**
     * Parses a duration from 0 to {@link #MAX}, ignoring case.
     *
     * @throws IllegalArgumentException if the text is invalid or the duration is too long
     */
    public static Duration parse(String text) {
        return parse(text, MAX);
    }

    /** Works like {@link #parse(String)}, for a setting whose maximum is lower than {@link #MAX}. */
    public static Duration parse(String text, Duration max) {
        String plain = text.strip().toLowerCase(Locale.ROOT);
        if (plain.equals("0")) {
            return Duration.ZERO;
        }
        Matcher part = PART.matcher(plain);
        BigDecimal nanos = BigDecimal.ZERO;
        int end = 0;
        do {
            if (plain.length() > MAX_LENGTH || !part.region(end, plain.length()).lookingAt()) {
                throw new IllegalArgumentException(
                        "\"" + text + "\" is not a duration: expected a value such as 500ms, 10s or 1m30s");
            }
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(nanosIn(part.group(2)))));
            end = part.end();
        } while (end < plain.length());
        if (nanos.compareTo(BigDecimal.valueOf(max.toNanos())) > 0) {
            throw new IllegalArgumentException(text + " is too long: the maximum is " + format(max));
        }
        return Duration.ofNanos(nanos.longValue());
    }

    /** Works like {@link #parse(String)}, but also accepts a negative or longer duration in hours, minutes and seconds. */
    public static Duration parseUnbounded(String text) {
        try {
            return Duration.parse("PT" + text);
        } catch (DateTimeParseException _) {
            return parse(text); // Docker's syntax adds units such as ms.
        }
    }

    private static long nanosIn(String unit) {
        return UNITS.stream()
                .filter(each -> each.getKey().equals(unit))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    /**
     * Formats a duration so that {@link #parse(String)} reads it back.
     *
     * @throws IllegalArgumentException if the duration is negative or longer than {@link #MAX}
     */
    public static String format(Duration duration) {
        if (duration.isNegative() || duration.compareTo(MAX) > 0) {
            throw new IllegalArgumentException(
                    "the duration " + duration + " is out of range: expected 0 to " + MAX.toHours() + "h");
        }
        var text = new StringBuilder();
        long rest = duration.toNanos();
        for (Map.Entry<String, Long> unit : UNITS) {
            if (rest >= unit.getValue()) {
                text.append(rest / unit.getValue()).append(unit.getKey());
                rest %= unit.getValue();
            }
        }
        return text.isEmpty() ? "0s" : text.toString();
    }

    /** Returns a dispatcher heartbeat, or throws an {@link IllegalArgumentException} if the managers would refuse it. */
    public static Duration checkHeartbeat(Duration period) {
        return Heartbeat.check(period);
    }
}
