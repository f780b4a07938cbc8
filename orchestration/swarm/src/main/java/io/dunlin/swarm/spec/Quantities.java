package io.dunlin.swarm.spec;

import io.dunlin.common.text.Excerpt;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the numbers of a service's settings. Invalid text causes an {@link IllegalArgumentException}. */
public final class Quantities {
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");
    private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([kmgt]?)(?:i?b)?");
    private static final Map<String, Integer> SHIFTS = Map.of("", 0, "k", 10, "m", 20, "g", 30, "t", 40);

    private Quantities() {}

    public static double cpus(String text) {
        return number(text, "invalid CPU count \"" + Excerpt.of(text) + "\": expected a number such as 0.5 or 2");
    }

    public static double ratio(String text) {
        return number(
                text, "invalid failure ratio \"" + Excerpt.of(text) + "\": expected a number from 0 to 1, such as 0.2");
    }

    /** Parses a number of bytes, or a size such as 512k, 64M, 64MB or 1.5g. Units are powers of 1024, as in Docker. */
    public static long bytes(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        Integer shift = size.matches() ? SHIFTS.get(size.group(2)) : null;
        if (shift == null) {
            throw new IllegalArgumentException("invalid memory size \"" + Excerpt.of(text)
                    + "\": expected a number of bytes, or a size such as 512k, 64M or 1.5G");
        }
        return Math.round(Double.parseDouble(size.group(1)) * (1L << shift));
    }

    private static double number(String text, String error) {
        // Check the syntax first, because Double.parseDouble would also accept Infinity, 0x1p3 and 2d.
        if (!NUMBER.matcher(text.strip()).matches()) {
            throw new IllegalArgumentException(error);
        }
        return Double.parseDouble(text);
    }
}
