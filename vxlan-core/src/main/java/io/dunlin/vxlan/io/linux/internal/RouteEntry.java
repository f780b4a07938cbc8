package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One next hop of a route, in any table but the local one (rtnetlink(7)). A multipath route has an entry for each. For IPv4, /proc
 * lists only the main table and the first hop, and for IPv6 it mixes all tables.
 *
 * @param nextHop the router, or the unspecified address if there is none
 * @since 0.9.0
 */
public record RouteEntry(Selector selector, Cidr destination, IpAddress nextHop, long metric) {
    /**
     * What decides, besides its destination, whether a route applies to a packet.
     *
     * @param source the source prefix of an IPv6 route, or the prefix of length 0
     */
    public record Selector(int table, int typeOfService, Cidr source) {}

    // struct rtmsg
    private static final int FAMILY = 0;
    private static final int PREFIX_LENGTH = 1;
    private static final int SOURCE_LENGTH = 2;
    private static final int TYPE_OF_SERVICE = 3;
    private static final int FLAGS = 8;
    private static final int HEADER_SIZE = 12;

    /** The size of a struct rtnexthop, of a struct nhmsg and of a struct nexthop_grp. */
    private static final int HOP_SIZE = 8;

    // linux/rtnetlink.h
    private static final short RTM_GETNEXTHOP = 106;
    private static final int RTM_F_CLONED = 0x200;
    private static final int RTA_DST = 1;
    private static final int RTA_SRC = 2;
    private static final int RTA_GATEWAY = 5;
    private static final int RTA_PRIORITY = 6;
    private static final int RTA_MULTIPATH = 9;
    private static final int RTA_TABLE = 15;
    private static final int RTA_VIA = 18;
    private static final int RTA_NH_ID = 30;
    private static final int RT_TABLE_LOCAL = 255;

    // linux/nexthop.h
    private static final int NHA_ID = 1;
    private static final int NHA_GROUP = 2;
    private static final int NHA_GATEWAY = 6;

    /**
     * Returns the entries of the calling thread's network namespace.
     *
     * @param limit the number of routes or entries of each IP version after which the rest are ignored
     */
    public static List<RouteEntry> read(int limit) throws LinuxException {
        var all = new ArrayList<RouteEntry>();
        Map<Integer, ByteBuffer> objects = Map.of();
        for (int family : List.of(SocketCalls.AF_INET, SocketCalls.AF_INET6)) {
            int end = all.size() + limit;
            for (ByteBuffer route : dumpRoutes(family, limit)) {
                if (objects.isEmpty() && number(attributesOf(route), RTA_NH_ID) != 0) {
                    objects = dumpNextHopObjects(limit);
                }
                if (all.size() < end) {
                    all.addAll(decode(route, objects));
                }
            }
        }
        return List.copyOf(all);
    }

    private static List<ByteBuffer> dumpRoutes(int family, int limit) throws LinuxException {
        var routes = new ArrayList<ByteBuffer>();
        try (var netlink = NetlinkSocket.open()) {
            netlink.request()
                    .begin(NetlinkRequest.RTM_GETROUTE, NetlinkRequest.NLM_F_DUMP)
                    .route(family, 0, 0, 0, 0, 0);
            netlink.query("list routes", "of all tables", limit, (type, body) -> {
                // A kernel without IPv6 answers with the routes of all other families.
                if (type == NetlinkRequest.RTM_NEWROUTE && body.limit() >= HEADER_SIZE && body.get(FAMILY) == family) {
                    routes.add(copyOf(body, 0));
                }
            });
        }
        return routes;
    }

    /** Returns the attributes of what {@code ip nexthop} shows, by ID. */
    private static Map<Integer, ByteBuffer> dumpNextHopObjects(int limit) throws LinuxException {
        var objects = new HashMap<Integer, ByteBuffer>();
        try (var netlink = NetlinkSocket.open()) {
            // An empty struct ifaddrmsg is also an empty struct nhmsg.
            netlink.request().begin(RTM_GETNEXTHOP, NetlinkRequest.NLM_F_DUMP).address(0, 0, 0);
            netlink.query("list next hops", "of all tables", limit, (_, body) -> {
                ByteBuffer attributes = copyOf(body, HOP_SIZE);
                objects.put(number(attributes, NHA_ID), attributes);
            });
        }
        return objects;
    }

    private static List<RouteEntry> decode(ByteBuffer route, Map<Integer, ByteBuffer> objects) {
        ByteBuffer attributes = attributesOf(route);
        int table = number(attributes, RTA_TABLE);
        Optional<Cidr> destination = destinationOf(route);
        Optional<Cidr> source = prefix(route, RTA_SRC, SOURCE_LENGTH);
        boolean isCached = (route.getInt(FLAGS) & RTM_F_CLONED) != 0;
        if (table == RT_TABLE_LOCAL || isCached || destination.isEmpty() || source.isEmpty()) {
            return List.of();
        }
        var routers = new ArrayList<IpAddress>();
        addRouters(attributes, routers);
        if (routers.isEmpty()) { // With nexthop_compat_mode=0, a route has only the ID of its next hop.
            addRouters(objects, number(attributes, RTA_NH_ID), routers);
        }
        if (routers.isEmpty()) {
            routers.add(unspecified(destination.get().base().isIpv4()));
        }
        var selector = new Selector(table, Byte.toUnsignedInt(route.get(TYPE_OF_SERVICE)), source.get());
        long metric = Integer.toUnsignedLong(number(attributes, RTA_PRIORITY));
        return routers.stream()
                .map(router -> new RouteEntry(selector, destination.get(), router, metric))
                .toList();
    }

    /** Adds the routers in the attributes of a route, or of one of its paths. */
    private static void addRouters(ByteBuffer attributes, List<IpAddress> routers) {
        NetlinkSocket.attributes(attributes, RTA_GATEWAY).forEach(value -> routers.add(address(value)));
        // The router of another IP version follows its address family.
        NetlinkSocket.attributes(attributes, RTA_VIA)
                .forEach(value -> routers.add(address(copyOf(value, Short.BYTES))));
        for (ByteBuffer paths : NetlinkSocket.attributes(attributes, RTA_MULTIPATH)) {
            for (int at = 0; at < paths.limit(); at += paths.getChar(at)) {
                addRouters(
                        paths.slice(at + HOP_SIZE, paths.getChar(at) - HOP_SIZE).order(paths.order()), routers);
            }
        }
    }

    /** Adds the router of a next-hop object, or those of a group's members. Groups cannot be nested. */
    private static void addRouters(Map<Integer, ByteBuffer> objects, int id, List<IpAddress> routers) {
        ByteBuffer attributes = objects.get(id);
        if (attributes == null) {
            return;
        }
        NetlinkSocket.attributes(attributes, NHA_GATEWAY).forEach(value -> routers.add(address(value)));
        for (ByteBuffer members : NetlinkSocket.attributes(attributes, NHA_GROUP)) {
            for (int at = 0; at < members.limit(); at += HOP_SIZE) {
                addRouters(objects, members.getInt(at), routers);
            }
        }
    }

    /** Returns the destination in the body of a route message, or empty if a {@link Cidr} cannot express it. */
    static Optional<Cidr> destinationOf(ByteBuffer route) {
        return prefix(route, RTA_DST, PREFIX_LENGTH);
    }

    private static Optional<Cidr> prefix(ByteBuffer route, int type, int lengthOffset) {
        boolean isIpv4 = route.get(FAMILY) == SocketCalls.AF_INET;
        List<ByteBuffer> found = NetlinkSocket.attributes(attributesOf(route), type);
        IpAddress base = found.isEmpty() ? unspecified(isIpv4) : address(found.getFirst());
        try {
            return Optional.of(new Cidr(base, Byte.toUnsignedInt(route.get(lengthOffset))));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // Its IPv6 prefix overlaps the IPv4-mapped range.
        }
    }

    /** Returns the attributes in the body of a route message. */
    static ByteBuffer attributesOf(ByteBuffer route) {
        return route.slice(HEADER_SIZE, route.limit() - HEADER_SIZE).order(ByteOrder.nativeOrder());
    }

    private static ByteBuffer copyOf(ByteBuffer bytes, int from) {
        var copy = new byte[bytes.limit() - from];
        bytes.get(from, copy);
        return ByteBuffer.wrap(copy).order(ByteOrder.nativeOrder());
    }

    /** Returns a 32-bit attribute, or 0 if there is none. */
    static int number(ByteBuffer attributes, int type) {
        List<ByteBuffer> found = NetlinkSocket.attributes(attributes, type);
        return found.isEmpty() ? 0 : found.getFirst().getInt(0);
    }

    /** Decodes an attribute's value, whose length tells the IP version. */
    static IpAddress address(ByteBuffer value) {
        value.order(ByteOrder.BIG_ENDIAN);
        return value.limit() == Integer.BYTES
                ? IpAddress.ofIpv4(value.getInt(0))
                : new IpAddress(value.getLong(0), value.getLong(Long.BYTES));
    }

    private static IpAddress unspecified(boolean isIpv4) {
        return isIpv4 ? IpAddress.ofIpv4(0) : new IpAddress(0, 0);
    }
}
