package io.dunlin.lb.internal;

import io.dunlin.common.text.Excerpt;
import java.util.regex.Pattern;

/**
 * Validates the names of nodes, networks, endpoints, services and backends. Every valid name can be resolved through
 * DNS.
 */
public final class LegalName {
    /** The maximum length of a DNS label (RFC 1035 section 2.3.4). */
    private static final int MAX_LENGTH = 63;

    /** No top-level domain is a number or ends in one after a hyphen. Only digits and dots may be an IPv4 address. */
    private static final Pattern NUMBERED = Pattern.compile("(?![\\d.]+$).+[.-]\\d+");

    private LegalName() {}

    /**
     * Returns whether a name has 1 to 63 ASCII letters, digits, dots, underscores and hyphens, starts with a letter or
     * digit, and has neither two dots in a row nor a dot at its end.
     */
    public static boolean isLegal(String name) {
        // A regular expression is too slow: every node checks every backend whenever its service changes.
        if (name.isEmpty() || name.length() > MAX_LENGTH || !isLetterOrDigit(name.charAt(0))) {
            return false;
        }
        for (int i = 1; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isAllowed = c == '.' ? name.charAt(i - 1) != '.' : isLetterOrDigit(c) || c == '_' || c == '-';
            if (!isAllowed) {
                return false;
            }
        }
        return !name.endsWith(".");
    }

    /**
     * Returns whether a name could also be that of a host outside the overlay. This applies to {@code localhost}, and to
     * a name with dots unless it is numbered, like {@code web.1} or {@code host.example.com-4711}.
     */
    public static boolean mayBeExternal(String name) {
        return name.contains(".") ? !NUMBERED.matcher(name).matches() : name.equalsIgnoreCase("localhost");
    }

    private static boolean isLetterOrDigit(char c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9';
    }

    /**
     * Checks that a name is valid.
     *
     * @param what the kind of object, such as "service", for the error message
     * @throws IllegalArgumentException if the name is invalid
     */
    public static void check(String what, String name) {
        if (!isLegal(name)) {
            String remedy = name.length() > MAX_LENGTH
                    ? "; it has " + name.length() + " characters, more than DNS allows: shorten it, for example to the"
                            + " first 12 characters of a container ID"
                    : "";
            throw new IllegalArgumentException("invalid " + what + " name \"" + Excerpt.of(name)
                    + "\": expected 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or digit, with no consecutive or trailing dots"
                    + remedy);
        }
    }
}
