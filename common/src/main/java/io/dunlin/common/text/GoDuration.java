package io.dunlin.common.text;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The syntax of Go's {@code time.ParseDuration}, which Docker and Kubernetes use: an optional sign, and then numbers with
 * units, such as {@code 500ms}, {@code 1.5h} or {@code 1m30s}. Unlike Go, it ignores case and surrounding white space.
 */
public final class GoDuration {
    /** Go's own limit of about 292 years, whose nanoseconds fit into a {@code long}. */
    public static final Duration MAX = Duration.ofNanos(Long.MAX_VALUE);

    private static final int MAX_LENGTH = 64;
    private static final Pattern PART = Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|[uµμ]s|ms|s|m|h)");

    private GoDuration() {}

    /**
     * Parses a duration from zero to {@code max}, which is at most {@link #MAX}.
     *
     * @throws IllegalArgumentException if the text is invalid, or the duration is out of range
     */
    public static Duration parse(String text, Duration max) {
        BigInteger nanos = nanos(text);
        if (nanos.signum() < 0) {
            throw invalid(text);
        }
        if (nanos.compareTo(BigInteger.valueOf(max.toNanos())) > 0) {
            throw new IllegalArgumentException(text + " is too long: the maximum is " + format(max));
        }
        return Duration.ofNanos(nanos.longValue());
    }

    /**
     * Parses a duration that may be negative or exceed {@link #MAX}, for a caller that checks the range itself.
     *
     * @throws IllegalArgumentException if the text is invalid, or no {@link Duration} is that long
     */
    public static Duration parse(String text) {
        BigInteger[] seconds = nanos(text).divideAndRemainder(BigInteger.valueOf(nanosIn("s")));
        if (seconds[0].abs().bitLength() >= Long.SIZE) {
            throw new IllegalArgumentException(text + " is too long: expected a value such as 500ms, 10s or 1m30s");
        }
        return Duration.ofSeconds(seconds[0].longValue(), seconds[1].longValue());
    }

    private static BigInteger nanos(String text) {
        String plain = text.strip().toLowerCase(Locale.ROOT);
        boolean isNegative = plain.startsWith("-");
        int end = isNegative || plain.startsWith("+") ? 1 : 0;
        if (plain.substring(end).equals("0")) {
            return BigInteger.ZERO;
        }
        Matcher part = PART.matcher(plain);
        BigDecimal nanos = BigDecimal.ZERO;
        do {
            if (plain.length() > MAX_LENGTH || !part.region(end, plain.length()).lookingAt()) {
                throw invalid(text);
            }
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(nanosIn(part.group(2)))));
            end = part.end();
        } while (end < plain.length());
        return (isNegative ? nanos.negate() : nanos).toBigInteger();
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException(
                "\"" + Excerpt.of(text) + "\" is not a duration: expected a value such as 500ms, 10s or 1m30s");
    }

    /** Formats a duration of at most {@link #MAX} so that {@link #parse(String)} reads it back. */
    public static String format(Duration duration) {
        var text = new StringBuilder(duration.isNegative() ? "-" : "");
        long rest = duration.abs().toNanos();
        for (String unit : new String[] {"h", "m", "s", "ms", "us", "ns"}) {
            if (rest >= nanosIn(unit)) {
                text.append(rest / nanosIn(unit)).append(unit);
                rest %= nanosIn(unit);
            }
        }
        return text.isEmpty() ? "0s" : text.toString();
    }

    private static long nanosIn(String unit) {
        return switch (unit) {
            case "h" -> 3_600_000_000_000L;
            case "m" -> 60_000_000_000L;
            case "s" -> 1_000_000_000L;
            case "ms" -> 1_000_000L;
            case "ns" -> 1L;
            default -> 1_000L; // Microseconds have three spellings.
        };
    }
}
