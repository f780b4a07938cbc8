package io.dunlin.daemon.web;

import java.net.InetAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Whether a browser asks for this server by a name that is its own. A page from elsewhere can have the name of its own site lead to this host (DNS rebinding), and
 * would then be let read what it gets. It cannot have the browser say that it asks for an address, or for localhost.
 */
final class HostCheck {
    private static final String LOCALHOST = "localhost";

    private final String given;

    /** @param given the name that the server was told to listen at, or an address, which is allowed anyway */
    HostCheck(String given) {
        this.given = given.toLowerCase(Locale.ROOT);
    }

    /** @param host the value of HTTP's header Host: a name or an address, mostly with a port; null: there was none */
    boolean allows(@Nullable String host) {
        if (host == null) {
            return false;
        }
        String name = withoutPort(host.strip().toLowerCase(Locale.ROOT));
        return name.equals(LOCALHOST) || name.equals(given) || isAddress(name);
    }

    private static String withoutPort(String host) {
        int colon = host.lastIndexOf(':');
        boolean hasPort =
                colon > host.lastIndexOf(']') && host.substring(colon + 1).matches("\\d{1,5}");
        return hasPort ? host.substring(0, colon) : host;
    }

    private static boolean isAddress(String name) {
        boolean isInBrackets = name.startsWith("[") && name.endsWith("]");
        if (!isInBrackets && !name.matches("\\d{1,3}(\\.\\d{1,3}){3}")) {
            return false; // a number alone is an address to some, and so is a name to others
        }
        try {
            var _ = InetAddress.ofLiteral(isInBrackets ? name.substring(1, name.length() - 1) : name);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
