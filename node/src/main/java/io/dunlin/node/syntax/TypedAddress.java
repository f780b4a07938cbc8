package io.dunlin.node.syntax;

import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.transport.HostPort;

/**
 * Parses {@code HOST[:PORT]} from user input. This is stricter than {@link HostPort#parse}, which must also accept
 * machine-generated addresses: an unbracketed IPv6 address that appears to end in a port is rejected. For example,
 * {@code fd00::1:7946} is a valid address, but is probably not what the user meant (RFC 5952 section 6).
 */
public final class TypedAddress {
    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    /**
     * The number of 16-bit groups in an autoconfigured IPv6 interface identifier (RFC 4291 section 2.5.1). The last
     * group of such an identifier may look like a port number by chance. An address that ends in one is therefore
     * considered ambiguous only if that group equals the default port.
     */
    private static final int GROUPS_OF_IDENTIFIER = 4;

    private TypedAddress() {}

    /**
     * Parses an address with an optional port.
     *
     * @throws IllegalArgumentException if it is malformed or ambiguous; the message shows how to write it
     */
    public static HostPort parse(String text, int defaultPort) {
        int scheme = text.indexOf("://");
        if (scheme >= 0) {
            throw new IllegalArgumentException("expected HOST[:PORT], not a URL: remove \""
                    + Excerpt.of(text.substring(0, scheme)) + "://\" and any path");
        }
        HostPort address = HostPort.parse(text, defaultPort);
        int colon = text.lastIndexOf(':');
        if (address.host().equals(text) && colon > 0 && endsInPort(text, colon, defaultPort)) {
            throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\" is ambiguous: write ["
                    + text.substring(0, colon) + "]" + text.substring(colon) + " for an address with a port, or ["
                    + text + "] for an address without one");
        }
        return address;
    }

    private static boolean endsInPort(String text, int colon, int defaultPort) {
        String last = text.substring(colon + 1);
        if (!last.matches("[1-9]\\d{0,3}") || !isIpv6(text.substring(0, colon))) {
            return false;
        }
        int port = Integer.parseInt(last);
        int groups = text.substring(text.indexOf("::") + 2).split(":", -1).length;
        return port == defaultPort || port >= FIRST_UNPRIVILEGED_PORT && groups != GROUPS_OF_IDENTIFIER;
    }

    private static boolean isIpv6(String text) {
        return text.contains(":") && !new HostPort(text, 0).address().isUnresolved();
    }
}
