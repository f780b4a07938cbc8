package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/** Recognizes the destinations that stand for several receivers on one link: multicast groups and broadcasts. Immutable. */
public final class GroupAddresses {
    /** The addresses of a link without multicast and broadcast. */
    public static final GroupAddresses NONE = new GroupAddresses(false, List.of());

    private static final IpAddress LIMITED_BROADCAST = IpAddress.parse("255.255.255.255");

    /** The first four bits of 224.0.0.0/4. */
    private static final int IPV4_MULTICAST = 0xe;

    /** The first byte of ff00::/8. */
    private static final int IPV6_MULTICAST = 0xff;

    /** The scope of IPv6 groups that span a single interface (RFC 4291 section 2.7). */
    private static final int INTERFACE_LOCAL = 1;

    private final boolean isEnabled;
    private final List<IpAddress> subnetBroadcasts;

    private GroupAddresses(boolean isEnabled, List<IpAddress> subnetBroadcasts) {
        this.isEnabled = isEnabled;
        this.subnetBroadcasts = List.copyOf(subnetBroadcasts);
    }

    /** Returns all multicast groups, 255.255.255.255 and the given broadcast addresses of the link's subnets. */
    public static GroupAddresses withBroadcasts(List<IpAddress> subnetBroadcasts) {
        return new GroupAddresses(true, subnetBroadcasts);
    }

    /** Returns whether the address is a multicast group or a broadcast address of the link. */
    public boolean contains(IpAddress address) {
        return contains(address.high(), address.low());
    }

    boolean contains(long high, long low) {
        return isEnabled && (isMulticast(high, low) || isBroadcast(high, low));
    }

    /** Returns whether the address is a broadcast address of the link. */
    public boolean isBroadcast(IpAddress address) {
        return isEnabled && isBroadcast(address.high(), address.low());
    }

    private boolean isBroadcast(long high, long low) {
        for (int i = 0; i < subnetBroadcasts.size(); i++) {
            if (subnetBroadcasts.get(i).low() == low && subnetBroadcasts.get(i).high() == high) {
                return true;
            }
        }
        return LIMITED_BROADCAST.low() == low && LIMITED_BROADCAST.high() == high;
    }

    static boolean isMulticast(long high, long low) {
        return IpAddress.isIpv4(high, low) ? (int) low >>> 28 == IPV4_MULTICAST : high >>> 56 == IPV6_MULTICAST;
    }

    /** Returns whether datagrams to a multicast group must not leave the stack that sends them. */
    static boolean isInterfaceLocal(IpAddress group) {
        return !group.isIpv4() && (group.high() >>> 48 & 0xf) <= INTERFACE_LOCAL;
    }
}
