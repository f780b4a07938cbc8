package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a route lookup for a packet without a source address, as {@code ip route get} shows it.
 *
 * @param index the interface's index, or 0 if the packet would not leave the namespace
 * @param exists whether any route matches, even one that rejects the packet
 */
record NextHop(int index, @Nullable IpAddress gateway, boolean exists) {
    // These are no packet's destination (RFC 7600, RFC 6666), so only a default route, or half of one, leads there.
    static final IpAddress OUTSIDE_IPV4 = IpAddress.parse("192.0.0.8");
    static final IpAddress OUTSIDE_IPV6 = IpAddress.parse("100::1");

    // linux/rtnetlink.h
    private static final int RTA_DST = 1;
    private static final int RTA_OIF = 4;
    private static final int RTA_GATEWAY = 5;

    private static final int LOOPBACK_INDEX = 1;

    static NextHop to(NetlinkSocket netlink, IpAddress destination) throws LinuxException {
        netlink.request()
                .begin(NetlinkRequest.RTM_GETROUTE, 0)
                .route(Sockaddr.family(destination), destination.bits(), 0, 0, 0, 0)
                .attribute(RTA_DST, destination);
        var found = new ArrayList<NextHop>(1);
        try {
            netlink.query("find route", "to " + destination, (_, body) -> found.add(decode(body)));
        } catch (LinuxException e) {
            return switch (e.errno()) {
                case Errno.ENETUNREACH -> new NextHop(0, null, false);
                // These are the route types unreachable, prohibit, blackhole and throw.
                case Errno.EHOSTUNREACH, Errno.EACCES, Errno.EINVAL, Errno.EAGAIN -> new NextHop(0, null, true);
                default -> throw e;
            };
        }
        return found.getFirst();
    }

    private static NextHop decode(ByteBuffer body) {
        ByteBuffer attributes = RouteEntry.attributesOf(body);
        int index = RouteEntry.number(attributes, RTA_OIF);
        List<ByteBuffer> gateways = NetlinkSocket.attributes(attributes, RTA_GATEWAY);
        IpAddress gateway = gateways.isEmpty() ? null : RouteEntry.address(gateways.getFirst());
        return new NextHop(index == LOOPBACK_INDEX ? 0 : index, gateway, true);
    }
}
