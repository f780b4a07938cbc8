package io.dunlin.runners.output;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * The header that records when a line of output was written. It has the format of RFC 5424, section 6:
 *
 * <pre>{@code
 * <13>1 2026-03-01T12:00:00.123456+00:00 - t - - - the program's line
 * }</pre>
 *
 * <p>Lines that were stored by version 0.2.0, or on a host that cannot run {@link #FILTER}, have no header.
 */
public final class LineHeader {
    /**
     * The shell pipeline that adds a header to each line. With {@code --no-act}, logger(1) prints its messages instead of
     * sending them to the system log. It splits lines longer than {@code --size}, and would drop the text after a NUL
     * character.
     */
    public static final String FILTER = "stdbuf -o0 tr '\\000' ' ' | TZ=UTC0 logger --no-act --stderr"
            + " --socket /dev/null --socket-errors=off --rfc5424=notq,nohost --size 1048576 --tag t 2>&1";

    /** Each {@code #} stands for a digit. */
    private static final String PATTERN = "<13>1 ####-##-##T##:##:##.######+00:00 - t - - - ";

    static final int LENGTH = PATTERN.length();

    private static final int YEAR = 6;
    private static final int MONTH = 11;
    private static final int DAY = 14;
    private static final int HOUR = 17;
    private static final int MINUTE = 20;
    private static final int SECOND = 23;
    private static final int MICROSECOND = 26;

    private LineHeader() {}

    /** Returns the time in the header at {@code from}, or empty if no complete header is there. */
    public static Optional<Instant> time(byte[] bytes, int from, int to) {
        if (to - from < LENGTH || !matches(bytes, from, LENGTH)) {
            return Optional.empty();
        }
        try {
            return Optional.of(LocalDateTime.of(
                            number(bytes, from + YEAR, 4),
                            number(bytes, from + MONTH, 2),
                            number(bytes, from + DAY, 2),
                            number(bytes, from + HOUR, 2),
                            number(bytes, from + MINUTE, 2),
                            number(bytes, from + SECOND, 2),
                            number(bytes, from + MICROSECOND, 6) * 1000)
                    .toInstant(ZoneOffset.UTC));
        } catch (DateTimeException e) {
            return Optional.empty(); // This is a line of the program that resembles a header.
        }
    }

    /** Returns whether the bytes could be the beginning of a header whose rest has not been written yet. */
    static boolean isIncomplete(byte[] bytes, int from, int to) {
        return to - from < LENGTH && matches(bytes, from, to - from);
    }

    private static boolean matches(byte[] bytes, int from, int length) {
        for (int i = 0; i < length; i++) {
            byte actual = bytes[from + i];
            char expected = PATTERN.charAt(i);
            if (expected == '#' ? actual < '0' || actual > '9' : actual != expected) {
                return false;
            }
        }
        return true;
    }

    private static int number(byte[] bytes, int from, int digits) {
        int value = 0;
        for (int i = from; i < from + digits; i++) {
            value = value * 10 + bytes[i] - '0';
        }
        return value;
    }
}
