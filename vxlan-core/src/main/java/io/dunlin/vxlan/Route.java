package io.dunlin.vxlan;

import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.util.Objects;

/** The forwarding decision for one address in a network. */
public sealed interface Route {
    /**
     * A route to an endpoint on this node.
     *
     * @param mac the endpoint's MAC address, which is the expected destination MAC of incoming frames
     */
    record Local(PacketDevice device, long mac) implements Route {
        public Local {
            Objects.requireNonNull(device, "device");
        }
    }

    /**
     * A route to an endpoint behind another VTEP.
     *
     * @param announcedMac the endpoint's explicit MAC address, or 0 if the MAC address is derived from the IP address
     *     with {@link MacAddress#ofEndpoint}. With derived MAC addresses, all endpoints behind a VTEP share one route
     *     object, which stays in the CPU caches
     */
    record Remote(IpAddress vtep, long announcedMac) implements Route {
        public Remote {
            Objects.requireNonNull(vtep, "vtep");
        }

        /** Creates a route to endpoints whose MAC addresses are derived from their IP addresses. */
        public Remote(IpAddress vtep) {
            this(vtep, 0);
        }

        /** Returns the MAC address of an endpoint, given the low 64 bits of its IP address. */
        public long mac(long addressLow) {
            return announcedMac != 0 ? announcedMac : MacAddress.ofEndpoint(addressLow);
        }
    }

    /**
     * A route to the network's gateway address. The node itself handles packets for this address, and accepts them only
     * from local endpoints.
     */
    record Gateway() implements Route {}

    /** A route that drops packets with the given reason. */
    record Drop(DropReason reason) implements Route {
        public Drop {
            Objects.requireNonNull(reason, "reason");
        }
    }
}
