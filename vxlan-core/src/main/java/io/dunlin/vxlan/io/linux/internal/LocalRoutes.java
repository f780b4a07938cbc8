package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Optional;

/** Asks the kernel how the calling thread's network namespace routes a destination. */
public final class LocalRoutes {
    // linux/rtnetlink.h
    private static final int RTA_DST = 1;
    private static final int RTN_LOCAL = 2;
    private static final int RTN_ANYCAST = 4;
    private static final int RTM_F_FIB_MATCH = 0x2000;

    private LocalRoutes() {}

    /** Returns whether the namespace delivers packets for an address to itself. A local route can do that for a whole subnet. */
    public static boolean contain(IpAddress address) throws LinuxException {
        try (var netlink = NetlinkSocket.open()) {
            netlink.request()
                    .begin(NetlinkRequest.RTM_GETROUTE, 0)
                    .route(Sockaddr.family(address), address.bits(), 0, 0, 0, 0)
                    .attribute(RTA_DST, address);
            int type = netlink.exchange("find route", "to " + address);
            return type == RTN_LOCAL || type == RTN_ANYCAST;
        }
    }

    /**
     * Returns the prefix of the route that matches an address, as {@code ip route get fibmatch} shows it.
     *
     * @throws LinuxException if no route leads there
     * @since 0.9.0
     */
    public static Optional<Cidr> prefixOf(IpAddress address) throws LinuxException {
        var found = new ArrayList<Cidr>(1);
        try (var netlink = NetlinkSocket.open()) {
            netlink.request()
                    .begin(NetlinkRequest.RTM_GETROUTE, 0)
                    .route(Sockaddr.family(address), address.bits(), 0, 0, 0, 0)
                    .routeFlags(RTM_F_FIB_MATCH)
                    .attribute(RTA_DST, address);
            netlink.query(
                    "find route",
                    "to " + address,
                    (_, body) -> RouteEntry.destinationOf(body).ifPresent(found::add));
        }
        return found.stream().findFirst();
    }

    /**
     * Returns the index of the interface through which packets for an address leave, or 0 if they do not.
     *
     * @since 0.9.0
     */
    public static int interfaceOf(IpAddress address) throws LinuxException {
        try (var netlink = NetlinkSocket.open()) {
            return NextHop.to(netlink, address).index();
        }
    }
}
