package io.dunlin.gossip.transport;

import io.dunlin.common.text.Excerpt;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * A host and port, written as {@code 10.0.0.1:7946}, {@code [fd00::1]:7946} or {@code seed.example:7946}. The host is a
 * host name or an IP address; this class never resolves it.
 *
 * @param port the port number, 0 to 65,535
 */
public record HostPort(String host, int port) {
    private static final int MAX_HOST = 253;

    public HostPort {
        if (host.isEmpty() || host.length() > MAX_HOST || !host.matches("[A-Za-z0-9._-]+|[0-9A-Fa-f:.]+(%[\\w.-]+)?")) {
            throw new IllegalArgumentException("invalid host \"" + Excerpt.of(host)
                    + "\": expected a host name, an IPv4 address or an IPv6 address");
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("invalid port " + port + ": expected 0 to 65535");
        }
    }

    /**
     * Parses a string of the form {@code HOST:PORT} or {@code HOST}.
     *
     * @param defaultPort the port to use if the string has none
     * @throws IllegalArgumentException if the string has neither form
     */
    public static HostPort parse(String text, int defaultPort) {
        int colon = text.lastIndexOf(':');
        int bracket = text.lastIndexOf(']');
        boolean bareIpv6 = !text.startsWith("[") && text.indexOf(':') != colon;
        boolean hasPort = colon > bracket && !bareIpv6;
        if (bareIpv6 && bracket < 0 && !isIpv6(text)) {
            throw new IllegalArgumentException(
                    "\"" + Excerpt.of(text) + "\" is not an IPv6 address: an address with a port needs brackets, as in "
                            + (isIpv6(text.substring(0, colon))
                                    ? Excerpt.of("[" + text.substring(0, colon) + "]" + text.substring(colon))
                                    : "[fd00::1]:7946"));
        }
        String host = hasPort ? text.substring(0, colon) : text;
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        try {
            int port = hasPort ? Integer.parseInt(text.substring(colon + 1)) : defaultPort;
            return new HostPort(host, port);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "\"" + Excerpt.of(text)
                            + "\": the port is not a number: expected HOST:PORT, as in 10.0.0.1:7946 or [fd00::1]:7946",
                    e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\": " + e.getMessage(), e);
        }
    }

    /**
     * Returns whether {@code text} is an IPv6 literal. The scope ID (the {@code %eth0} suffix) is not validated,
     * because it may name an interface of another host.
     */
    private static boolean isIpv6(String text) {
        return text.contains(":")
                && literal(text.replaceFirst("%[\\w.-]+$", "")).isPresent();
    }

    private static Optional<InetAddress> literal(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Returns this host and port as a socket address. A host name is left unresolved. */
    public InetSocketAddress address() {
        return literal(host)
                .map(address -> new InetSocketAddress(address, port))
                .orElseGet(() -> InetSocketAddress.createUnresolved(host, port));
    }

    /**
     * Returns whether the host is a loopback address, or a name that resolves to one. Blocks while a name is resolved.
     *
     * @since 0.8.0
     */
    public boolean isLoopback() {
        InetAddress address = new InetSocketAddress(host, port).getAddress();
        return address != null && address.isLoopbackAddress();
    }

    /** Formats a socket address, for example as {@code 10.0.0.1:7946} or {@code [fd00:0:0:0:0:0:0:1]:7946}. */
    public static String text(InetSocketAddress address) {
        InetAddress ip = address.getAddress();
        if (ip == null) {
            return address.getHostString() + ":" + address.getPort();
        }
        String host = ip.getHostAddress();
        return (ip instanceof Inet6Address ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
