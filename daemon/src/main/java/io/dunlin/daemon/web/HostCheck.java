package io.dunlin.daemon.web;

import io.dunlin.gossip.transport.HostPort;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Validates the Host header to prevent DNS rebinding. In that attack, a malicious site resolves its own domain name to
 * this host in order to read the responses. The site cannot make the browser send an IP address or localhost in the
 * Host header, so those values are safe.
 */
final class HostCheck {
    private static final String LOCALHOST = "localhost";

    private final String configuredHost;

    /**
     * Creates the check.
     *
     * @param configuredHost the host part of the server's listen address. It is allowed in addition to localhost and IP
     *     addresses
     */
    HostCheck(String configuredHost) {
        this.configuredHost = configuredHost.toLowerCase(Locale.ROOT);
    }

    /**
     * Returns whether a Host header is allowed.
     *
     * @param host the header value, a name or address with an optional port; null if the header is missing
     */
    boolean allows(@Nullable String host) {
        if (host == null) {
            return false;
        }
        String name = withoutPort(host.strip().toLowerCase(Locale.ROOT));
        return name.equals(LOCALHOST) || name.equals(configuredHost) || isAddress(name);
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
            // accept only dotted quads: parsers disagree on whether forms such as a bare number are addresses or names
            return false;
        }
        try {
            return !HostPort.parse(name, 0).address().isUnresolved();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
