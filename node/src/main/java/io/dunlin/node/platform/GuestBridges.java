package io.dunlin.node.platform;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the destinations behind a <em>guest bridge</em>, which connects only the host's own containers or virtual machines. Their
 * engine isolates them in FORWARD, which a socket of the host does not pass. A bridge is a guest bridge if
 *
 * <ul>
 *   <li>it has a name that Docker, Podman or libvirt gives, or
 *   <li>it is no uplink: the host has no default route through it, and each of its ports leads to a guest.
 * </ul>
 *
 * <p>An instance remembers what it has read, so it should be short-lived. Not thread-safe.
 */
public abstract class GuestBridges {
    /** For a host that is only simulated. */
    static final GuestBridges NONE = new GuestBridges() {
        @Override
        public Optional<Subnet> subnetOf(IpAddress address) {
            return Optional.empty();
        }
    };

    /** The limit for the host's routes, of which a router can have a million. */
    static final int MAX_ROUTE_BYTES = 1 << 20;

    private static final Pattern ENGINE_BRIDGE =
            Pattern.compile("docker0|docker_gwbridge|br-[0-9a-f]{12}|(cni-)?podman\\d+|virbr\\d+");

    /** If the host is itself a container, its uplink is a veth device with such a name. */
    private static final Pattern NETWORK_CARD = Pattern.compile("(eth|en|host)\\w*\\d\\w*");

    /** The destinations that one of the host's routes leads to a guest bridge. */
    public record Subnet(Cidr range, String bridge) {}

    /** @param isVirtualCable whether it is a veth, netkit, TAP or dummy device, rather than hardware, a VLAN, a bond or a tunnel */
    record Port(String name, boolean isVirtualCable) {
        boolean leadsToGuest() {
            return isVirtualCable && !NETWORK_CARD.matcher(name).matches();
        }
    }

    @FunctionalInterface
    interface Ports {
        List<Port> read() throws IOException;
    }

    GuestBridges() {}

    /** Returns the guests' subnet that has an address, if any. The address must not be the host's own. */
    public abstract Optional<Subnet> subnetOf(IpAddress address) throws IOException;

    /** A default route, or half of one, leads outside even if a container is its router. */
    static boolean isDefault(Cidr destination) {
        return destination.prefix() <= 1;
    }

    static boolean isGuestBridge(String bridge, Ports ports) throws IOException {
        return ENGINE_BRIDGE.matcher(bridge).matches()
                || (KernelRoute.read(MAX_ROUTE_BYTES).stream()
                                .noneMatch(route -> route.device().equals(bridge) && isDefault(route.destination()))
                        && ports.read().stream().allMatch(Port::leadsToGuest));
    }
}
