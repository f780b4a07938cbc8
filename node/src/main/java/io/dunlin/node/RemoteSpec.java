package io.dunlin.node;

import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The specification of an endpoint behind another VTEP, which can be another node or any VXLAN device. Immutable; each
 * setter returns a modified copy.
 *
 * @param name the endpoint's name, unique within its network
 * @param addresses the endpoint's addresses, from the network's subnets
 * @param vtep the underlay address of the endpoint's VTEP; must be set before the specification is used
 * @param mac the endpoint's MAC address, or null to derive it as Dunlin nodes do: 02:42 followed by the IP address
 */
public record RemoteSpec(
        String name,
        List<IpAddress> addresses,
        @Nullable IpAddress vtep,
        @Nullable MacAddress mac) {
    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public RemoteSpec {
        LegalName.check("endpoint", name);
        addresses = List.copyOf(addresses);
        if (mac != null && (MacAddress.isGroup(mac.bits()) || mac.bits() == 0)) {
            throw new IllegalArgumentException("endpoint \"" + name + "\": MAC " + mac + " is not a unicast address");
        }
    }

    /** Returns a specification with only a name. An address and a VTEP must be set before it is used. */
    public static RemoteSpec named(String name) {
        return new RemoteSpec(name, List.of(), null, null);
    }

    /** Adds an IP address to the remote endpoint. */
    public RemoteSpec address(String address) {
        var all = new ArrayList<>(addresses);
        all.add(IpAddress.parse(address));
        return new RemoteSpec(name, all, vtep, mac);
    }

    /** Sets the underlay address of the endpoint's VTEP. */
    public RemoteSpec vtep(String address) {
        return new RemoteSpec(name, addresses, IpAddress.parse(address), mac);
    }

    /** Sets the MAC address, for an endpoint whose MAC is not derived from its IP address. */
    public RemoteSpec mac(String mac) {
        return new RemoteSpec(name, addresses, vtep, MacAddress.parse(mac));
    }
}
