package io.dunlin.swarm.spec;

import java.util.regex.Pattern;

/** Parses the numbers of a service's settings. Invalid text causes an {@link IllegalArgumentException}. */
public final class Quantities {
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");

    private Quantities() {}

    public static double cpus(String text) {
        return number(text, "invalid CPU count \"" + text + "\": expected a number such as 0.5 or 2");
    }

    public static double ratio(String text) {
        return number(text, "invalid failure ratio \"" + text + "\": expected a number from 0 to 1, such as 0.2");
    }

    private static double number(String text, String error) {
        // Check the syntax first, because Double.parseDouble would also accept Infinity, 0x1p3 and 2d.
        if (!NUMBER.matcher(text.strip()).matches()) {
            throw new IllegalArgumentException(error);
        }
        return Double.parseDouble(text);
    }
}
