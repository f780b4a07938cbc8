package io.dunlin.gossip.transport;

import java.net.InetAddress;

/** Creates addresses without a checked exception. */
public final class TestAddresses {
    private TestAddresses() {}

    public static InetAddress literal(String text) {
        return InetAddress.ofLiteral(text);
    }
}
