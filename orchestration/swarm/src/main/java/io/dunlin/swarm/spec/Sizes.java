package io.dunlin.swarm.spec;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses memory sizes as Docker does. */
public final class Sizes {
    private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([kmgt]?)(?:i?b)?");
    private static final Map<String, Integer> SHIFTS = Map.of("", 0, "k", 10, "m", 20, "g", 30, "t", 40);

    private Sizes() {}

    /**
     * Parses a number of bytes, or a size such as 512k, 64M, 64MB or 1.5g. Units are powers of 1024.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static long bytes(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        Integer shift = size.matches() ? SHIFTS.get(size.group(2)) : null;
        if (shift == null) {
            throw new IllegalArgumentException("invalid memory size \"" + text
                    + "\": expected a number of bytes, or a size such as 512k, 64M or 1.5G");
        }
        return Math.round(Double.parseDouble(size.group(1)) * (1L << shift));
    }
}
