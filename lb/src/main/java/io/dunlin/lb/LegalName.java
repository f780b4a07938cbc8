package io.dunlin.lb;

import java.util.regex.Pattern;

/**
 * Validates the names of nodes, networks, endpoints, services and backends. Every valid name can be resolved through
 * DNS.
 */
public final class LegalName {
    private static final Pattern LEGAL = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]*(\\.[A-Za-z0-9_-]+)*");

    /** The maximum length of a DNS label (RFC 1035 section 2.3.4). */
    private static final int MAX_LENGTH = 63;

    private LegalName() {}

    public static boolean isLegal(String name) {
        return name.length() <= MAX_LENGTH && LEGAL.matcher(name).matches();
    }

    /**
     * Checks that a name is valid.
     *
     * @param what the kind of object, such as "service", for the error message
     * @throws IllegalArgumentException if the name is invalid
     */
    public static void check(String what, String name) {
        if (!isLegal(name)) {
            throw new IllegalArgumentException(
                    "invalid " + what + " name \"" + name
                            + "\": expected 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or digit, with no consecutive or trailing dots");
        }
    }
}
