package io.dunlin.node.state.services;

import io.dunlin.vxlan.wire.Vni;
import java.util.Locale;

/**
 * The name of a service or endpoint within its network. Names are case-insensitive, as in DNS (RFC 4343).
 *
 * @param lowerCase the name in lower case
 */
public record NameInNetwork(Vni vni, String lowerCase) {
    public static NameInNetwork of(Vni vni, String name) {
        return new NameInNetwork(vni, name.toLowerCase(Locale.ROOT));
    }
}
