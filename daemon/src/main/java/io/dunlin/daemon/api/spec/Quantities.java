package io.dunlin.daemon.api.spec;

import io.dunlin.daemon.errors.BadInput;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses CPU and memory quantities in the syntax of Docker's command-line options. */
final class Quantities {
    private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([kmgt]?)(?:i?b)?");
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");
    private static final Map<String, Integer> SHIFTS = Map.of("", 0, "k", 10, "m", 20, "g", 30, "t", 40);

    private Quantities() {}

    static double cpus(String text) {
        // Check the syntax first, because Double.parseDouble would also accept Infinity, 0x1p3 and 2d.
        if (!NUMBER.matcher(text.strip()).matches()) {
            throw new BadInput("invalid CPU count \"" + text + "\": expected a number such as 0.5 or 2");
        }
        return Double.parseDouble(text);
    }

    /** Parses a number of bytes, or a size such as 512k, 64M, 64MB or 1.5g. Units are powers of 1024. */
    static long bytes(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        Integer shift = size.matches() ? SHIFTS.get(size.group(2)) : null;
        if (shift == null) {
            throw new BadInput("invalid memory size \"" + text
                    + "\": expected a number of bytes, or a size such as 512k, 64M or 1.5G");
        }
        return Math.round(Double.parseDouble(size.group(1)) * (1L << shift));
    }
}
