package io.dunlin.daemon.config;

import io.dunlin.gossip.transport.HostPort;
import java.net.InetAddress;

/** Where a program listens, as people write it: {@code HOST:PORT}, or a port alone, which is one of the loopback: nobody else gets at it then. */
public final class ListenAddress {
    private ListenAddress() {}

    /**
     * Reads it.
     *
     * @throws IllegalArgumentException if it is neither; says what was given and what is allowed
     */
    public static HostPort parse(String text) {
        if (text.matches("\\d{1,5}")) {
            return new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), Integer.parseInt(text));
        }
        var address = TypedAddress.parse(text, 0);
        boolean isIpv6 = address.host().contains(":");
        if (address.port() == 0 && !text.endsWith(isIpv6 ? "]:0" : ":0")) {
            throw new IllegalArgumentException(
                    "\"" + text + "\": the port is missing, as in " + (isIpv6 ? "[::1]:9464" : "127.0.0.1:9464"));
        }
        return address;
    }
}
