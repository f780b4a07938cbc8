package io.dunlin.overlay.input;

import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;

/** Validates the values with which a program joins a cluster. Each method throws {@link IllegalArgumentException}. */
public final class MemberValues {
    /** The most members that a program may name. Its node adds further seeds. */
    public static final int MAX_JOIN = GossipConfig.MAX_SEEDS / 2;

    private MemberValues() {}

    /** Returns the name of a network. */
    public static String network(String text) {
        LegalName.check("network", text);
        return text;
    }

    /** Returns the name of an endpoint or a service, which must not look like an address. */
    public static String hostName(String kind, String text) {
        if (text.equalsIgnoreCase("localhost") || text.chars().allMatch(c -> c == '.' || c >= '0' && c <= '9')) {
            throw new IllegalArgumentException(
                    "\"" + Excerpt.of(text) + "\" cannot be resolved as a name on the overlay: choose another");
        }
        LegalName.check(kind, text);
        return text;
    }

    /** Returns the {@code HOST[:PORT]} of a member. */
    public static String member(String text) {
        if (TypedAddress.parse(text, GossipConfig.DEFAULT_PORT).port() == 0) {
            throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\" has port 0: expected 1 to 65535");
        }
        return text;
    }

    /** Parses an underlay address or interface, with a gossip port or else 0. */
    public static HostPort address(String text) {
        HostPort parsed = TypedAddress.parse(text, 0);
        if (!InterfaceAddress.isName(parsed.host())) {
            InetAddress address = IpAddress.parse(parsed.host()).toInetAddress();
            if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
                throw new IllegalArgumentException("other nodes cannot reach " + Excerpt.of(text)
                        + ": expected one address or interface of this host");
            }
        }
        return parsed;
    }
}
