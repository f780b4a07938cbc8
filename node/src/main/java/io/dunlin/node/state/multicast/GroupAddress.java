package io.dunlin.node.state.multicast;

import io.dunlin.vxlan.wire.IpAddress;

/** Classifies multicast addresses, given as {@link IpAddress#high} and {@link IpAddress#low}. Does not allocate. */
public final class GroupAddress {
    /**
     * 224.0.0.1, of which every endpoint is a member. Its members also receive broadcast, ff02::1 and the rest of
     * 224.0.0.0/24, whatever their IP version.
     */
    public static final IpAddress ALL_HOSTS = IpAddress.parse("224.0.0.1");

    static final IpAddress ALL_NODES = IpAddress.parse("ff02::1");

    private static final int LINK_LOCAL_SCOPE = 2;

    /** Bits 64 to 103 of a solicited-node address, ff02::1:ff00:0/104. */
    private static final long SOLICITED_NODE = 0x1ff;

    private static final long IPV4_MAC_PREFIX = 0x0100_5e00_0000L;
    private static final long IPV6_MAC_PREFIX = 0x3333_0000_0000L;

    private GroupAddress() {}

    /** Returns whether the address is in 224.0.0.0/4 or ff00::/8. */
    public static boolean isMulticast(long high, long low) {
        return IpAddress.isIpv4(high, low) ? (int) low >>> 28 == 0xe : high >>> 56 == 0xff;
    }

    /**
     * Returns whether a group's packets go to every endpoint. Hosts need not report their membership of these groups
     * (RFC 4541 sections 2.1.2 and 3).
     */
    public static boolean isFlooded(long high, long low) {
        return IpAddress.isIpv4(high, low)
                ? (int) low >>> 8 == 0xe0_0000
                : high == ALL_NODES.high() && low == ALL_NODES.low();
    }

    /**
     * Returns whether a group's packets go to its members only. Interface-local groups never leave their host. Each
     * IPv6 address has a solicited-node group, which serves only neighbor discovery, and the overlay does not need that.
     */
    public static boolean isTracked(IpAddress group) {
        long high = group.high();
        long low = group.low();
        if (!isMulticast(high, low) || isFlooded(high, low)) {
            return false;
        }
        boolean isSolicitedNode = high == ALL_NODES.high() && low >>> 24 == SOLICITED_NODE;
        return group.isIpv4() || (high >>> 48 & 0xf) >= LINK_LOCAL_SCOPE && !isSolicitedNode;
    }

    /** Returns the Ethernet address of a multicast group (RFC 1112 section 6.4, RFC 2464 section 7). */
    public static long mac(long high, long low) {
        return IpAddress.isIpv4(high, low) ? IPV4_MAC_PREFIX | low & 0x7f_ffff : IPV6_MAC_PREFIX | low & 0xffff_ffffL;
    }
}
