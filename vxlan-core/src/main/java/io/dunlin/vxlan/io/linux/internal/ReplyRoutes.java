package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.internal.NetlinkRequest.*;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Sets up policy routing so that replies leave through the interface on which the request arrived, for any client
 * address. A rule per address selects a table whose default route uses the interface. The host's other routes, and
 * traffic from its other addresses, are not affected.
 *
 * <p>A UDP server bound to the wildcard address has no source address until the kernel has found a route. A last-resort
 * rule therefore also selects the table for otherwise unroutable UDP packets from server ports. Packets from ephemeral
 * ports remain unroutable.
 *
 * @param device the name of the interface in the namespace
 * @param addresses the addresses of the interface
 */
public record ReplyRoutes(NetworkNamespace namespace, String device, List<IpAddress> addresses) {
    // linux/fib_rules.h
    private static final int FRA_SRC = 2;
    private static final int FRA_PRIORITY = 6;
    private static final int FRA_TABLE = 15;
    private static final int FRA_IP_PROTO = 22;
    private static final int FRA_SPORT_RANGE = 23;

    // linux/rtnetlink.h
    private static final int RTA_OIF = 4;
    private static final int RTA_TABLE = 15;
    private static final int RTPROT_STATIC = 4;
    private static final int RT_SCOPE_LINK = 253;
    private static final int RT_SCOPE_UNIVERSE = 0;
    private static final int RTN_UNICAST = 1;

    /**
     * The priority of the source-based policy routing rules. They are evaluated before the main table's rule (priority
     * 32766). The value also identifies the rules that this class added.
     */
    private static final int PRIORITY = 31_789;

    /**
     * The base priority of the last-resort routing rules for UDP servers. They are evaluated after the default table's
     * rule (priority 32767). Each address adds its own offset, which is less than {@link #PRIORITY_RANGE}.
     */
    private static final int LAST_PRIORITY = 32_768;

    private static final int PRIORITY_RANGE = 1 << 15;

    /**
     * The range of server ports, 1 to 32767, encoded as two 16-bit numbers. It ends below Linux's default ephemeral
     * port range ({@code ip_local_port_range}).
     */
    private static final int SERVER_PORTS =
            ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? 32_767 << 16 | 1 : 1 << 16 | 32_767;

    /**
     * The base routing table ID, chosen to be above the IDs that administrators typically use. An interface's table ID
     * is this value plus the interface index.
     */
    private static final int FIRST_TABLE = 1_789_000_000;

    /** The maximum number of stale rules to remove per address. */
    private static final int MAX_STALE_RULES = 16;

    public ReplyRoutes {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(device, "device");
        addresses = List.copyOf(addresses);
    }

    /**
     * Adds the rules and routes, replacing any left by an earlier interface.
     *
     * @throws IOException if the namespace or interface does not exist, or the kernel rejects a rule or route
     */
    public void add() throws IOException {
        namespace.callBriefly(() -> {
            try (var netlink = NetlinkSocket.open()) {
                int index = Link.named(netlink, device).index();
                for (IpAddress address : addresses) {
                    removeRules(netlink, address);
                    int scope = address.isIpv4() ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
                    netlink.request()
                            .begin(RTM_NEWROUTE, NLM_F_CREATE)
                            .route(Sockaddr.family(address), 0, 0, RTPROT_STATIC, scope, RTN_UNICAST)
                            .attribute(RTA_OIF, index)
                            .attribute(RTA_TABLE, FIRST_TABLE + index);
                    try {
                        netlink.exchange("add default route", "for replies from " + address + ", dev " + device);
                    } catch (LinuxException e) {
                        if (e.errno() != Errno.EEXIST) { // A persistent device keeps its routes.
                            throw e;
                        }
                    }
                    rule(netlink, RTM_NEWRULE, NLM_F_CREATE | NLM_F_EXCL, address)
                            .attribute(FRA_TABLE, FIRST_TABLE + index);
                    netlink.exchange("add rule", "from " + address);
                    serversRule(netlink, RTM_NEWRULE, NLM_F_CREATE | NLM_F_EXCL, address)
                            .attribute(FRA_TABLE, FIRST_TABLE + index);
                    netlink.exchange("add rule", "for UDP servers at " + address);
                }
            }
            return true;
        });
    }

    /** Removes the rules. The kernel removes the routes together with the interface. */
    public void remove() throws IOException {
        namespace.callBriefly(() -> {
            try (var netlink = NetlinkSocket.open()) {
                for (IpAddress address : addresses) {
                    removeRules(netlink, address);
                }
            }
            return true;
        });
    }

    /** Removes the rules that lead to one interface, but not those of another interface with the same addresses. */
    static void removeRulesOf(NetlinkSocket netlink, Link link, List<IpAddress> addresses) throws LinuxException {
        int table = FIRST_TABLE + link.index();
        for (IpAddress address : addresses) {
            removeAll(
                    netlink,
                    address,
                    () -> rule(netlink, RTM_DELRULE, 0, address).attribute(FRA_TABLE, table));
            removeAll(
                    netlink,
                    address,
                    () -> serversRule(netlink, RTM_DELRULE, 0, address).attribute(FRA_TABLE, table));
        }
    }

    private static void removeRules(NetlinkSocket netlink, IpAddress address) throws LinuxException {
        removeAll(netlink, address, () -> rule(netlink, RTM_DELRULE, 0, address));
        removeAll(netlink, address, () -> serversRule(netlink, RTM_DELRULE, 0, address));
    }

    private static void removeAll(NetlinkSocket netlink, IpAddress address, Supplier<NetlinkRequest> request)
            throws LinuxException {
        for (int i = 0; i < MAX_STALE_RULES; i++) {
            var _ = request.get();
            try {
                netlink.exchange("remove rule", "from " + address);
            } catch (LinuxException e) {
                if (e.errno() == Errno.ENOENT) {
                    return;
                }
                throw e;
            }
        }
    }

    private static NetlinkRequest rule(NetlinkSocket netlink, short type, int flags, IpAddress source) {
        return netlink.request()
                .begin(type, flags)
                .rule(Sockaddr.family(source), source.bits())
                .attribute(FRA_SRC, source)
                .attribute(FRA_PRIORITY, PRIORITY);
    }

    private static NetlinkRequest serversRule(NetlinkSocket netlink, short type, int flags, IpAddress address) {
        return netlink.request()
                .begin(type, flags)
                .rule(Sockaddr.family(address), 0)
                .attribute(FRA_PRIORITY, LAST_PRIORITY + (int) (address.low() & PRIORITY_RANGE - 1))
                .attribute(FRA_IP_PROTO, (byte) IpProtocol.UDP)
                .attribute(FRA_SPORT_RANGE, SERVER_PORTS);
    }
}
