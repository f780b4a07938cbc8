package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;

/** The loopback addresses of a user-space network stack. Packets between these addresses never leave the stack. */
public final class Loopback {
    public static final IpAddress IPV4 = IpAddress.parse("127.0.0.1");
    public static final IpAddress IPV6 = IpAddress.parse("::1");

    private Loopback() {}

    /** Returns whether the address is 127.0.0.1 or ::1. */
    public static boolean is(IpAddress address) {
        return address.equals(IPV4) || address.equals(IPV6);
    }

    /** Returns the loopback address of the same IP version as the given address. */
    public static IpAddress like(IpAddress address) {
        return address.isIpv4() ? IPV4 : IPV6;
    }

    static boolean isBetween(IpAddress one, IpAddress other) {
        return is(one) && is(other);
    }
}
