package io.dunlin.vxlan.io.linux.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * An interface of the calling thread's network namespace, as {@code ip -details link} lists it.
 *
 * @param kind the driver of a virtual interface, such as {@code bridge} or {@code veth}, or empty for hardware
 * @param master the index of the bridge or bond to which it belongs, or 0
 * @since 0.9.0
 */
public record LinkEntry(String name, String kind, int master) {
    // linux/if_link.h
    private static final int HEADER_SIZE = 16;
    private static final int IFLA_IFNAME = 3;
    private static final int IFLA_MASTER = 10;
    private static final int IFLA_LINKINFO = 18;
    private static final int IFLA_INFO_KIND = 1;

    public static LinkEntry withIndex(int index) throws LinuxException {
        try (var netlink = NetlinkSocket.open()) {
            netlink.request().begin(NetlinkRequest.RTM_GETLINK, 0).link(index, 0, 0);
            List<LinkEntry> found = query(netlink, "find interface", index);
            if (found.isEmpty()) {
                throw new LinuxException("find interface", String.valueOf(index), Errno.ENODEV);
            }
            return found.getFirst();
        }
    }

    /** Returns the ports of the bridge with an index. */
    public static List<LinkEntry> portsOf(int bridge) throws LinuxException {
        try (var netlink = NetlinkSocket.open()) {
            netlink.request()
                    .begin(NetlinkRequest.RTM_GETLINK, NetlinkRequest.NLM_F_DUMP)
                    .link(0, 0, 0)
                    .attribute(IFLA_MASTER, bridge);
            return query(netlink, "list the ports of interface", bridge).stream()
                    .filter(port -> port.master == bridge) // An imitation of the kernel may ignore the filter.
                    .toList();
        }
    }

    private static List<LinkEntry> query(NetlinkSocket netlink, String operation, int index) throws LinuxException {
        var found = new ArrayList<LinkEntry>();
        netlink.query(operation, String.valueOf(index), (_, body) -> {
            ByteBuffer attributes =
                    body.slice(HEADER_SIZE, body.limit() - HEADER_SIZE).order(ByteOrder.nativeOrder());
            List<ByteBuffer> info = NetlinkSocket.attributes(attributes, IFLA_LINKINFO);
            found.add(new LinkEntry(
                    text(attributes, IFLA_IFNAME),
                    info.isEmpty() ? "" : text(info.getFirst(), IFLA_INFO_KIND),
                    RouteEntry.number(attributes, IFLA_MASTER)));
        });
        return found;
    }

    private static String text(ByteBuffer attributes, int type) {
        List<ByteBuffer> found = NetlinkSocket.attributes(attributes, type);
        return found.isEmpty()
                ? ""
                : ISO_8859_1.decode(found.getFirst()).toString().replace("\0", "");
    }
}
