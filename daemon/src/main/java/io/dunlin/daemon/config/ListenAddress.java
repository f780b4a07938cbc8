package io.dunlin.daemon.config;

import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.syntax.TypedAddress;
import java.net.InetAddress;

/**
 * Parses a listen address: {@code HOST:PORT}, or just a port. A bare port binds to the loopback interface, so other
 * hosts cannot reach it.
 */
public final class ListenAddress {
    private ListenAddress() {}

    /**
     * Parses {@code HOST:PORT} or {@code PORT}.
     *
     * @throws IllegalArgumentException if the string has neither form; the message shows the value and the expected
     *     form
     */
    public static HostPort parse(String text) {
        if (text.matches("\\d{1,5}")) {
            return new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), Integer.parseInt(text));
        }
        var address = TypedAddress.parse(text, 0);
        boolean isIpv6 = address.host().contains(":");
        if (address.port() == 0 && !text.endsWith(isIpv6 ? "]:0" : ":0")) {
            throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\": the port is missing: expected "
                    + (isIpv6 ? "[HOST]:PORT" : "HOST:PORT") + ", or only a port for loopback");
        }
        return address;
    }
}
