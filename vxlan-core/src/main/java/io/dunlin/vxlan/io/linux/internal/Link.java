package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.internal.NetlinkRequest.*;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Configures a network interface through netlink. Each method sends one request, and exceptions name the request that
 * failed. Confined to the socket's thread.
 */
public final class Link {
    // linux/if_link.h
    private static final int IFLA_ADDRESS = 1;
    private static final int IFLA_IFNAME = 3;
    private static final int IFLA_MTU = 4;
    private static final int IFLA_TXQLEN = 13;
    private static final int IFLA_IFALIAS = 20;
    private static final int IFLA_CARRIER = 33;
    private static final int IFLA_GSO_MAX_SEGS = 40;
    private static final int IFLA_GSO_MAX_SIZE = 41;
    private static final int IFLA_AF_SPEC = 26;
    private static final int IFLA_GROUP = 27;
    private static final int IFLA_NET_NS_FD = 28;
    private static final int IFLA_INET6_ADDR_GEN_MODE = 8;
    private static final byte IN6_ADDR_GEN_MODE_NONE = 1;
    private static final int IFF_UP = 1;
    private static final int IFF_BROADCAST = 0x2;
    private static final int IFF_NOARP = 0x80;

    // linux/if_addr.h
    private static final int IFA_ADDRESS = 1;
    private static final int IFA_LOCAL = 2;
    private static final int IFA_BROADCAST = 4;
    private static final int IFA_FLAGS = 8;
    private static final int IFA_F_NODAD = 2;

    // linux/rtnetlink.h
    private static final int RTA_DST = 1;
    private static final int RTA_OIF = 4;
    private static final int RTA_GATEWAY = 5;
    private static final int RTA_PRIORITY = 6;
    private static final int RT_TABLE_MAIN = 254;
    private static final int RTPROT_STATIC = 4;
    private static final int RT_SCOPE_UNIVERSE = 0;
    private static final int RT_SCOPE_LINK = 253;
    private static final int RT_SCOPE_NOWHERE = 255;
    private static final int RTN_UNICAST = 1;
    private static final int RTN_LOCAL = 2;
    private static final int TCA_KIND = 1;

    // linux/pkt_sched.h
    private static final int TC_H_ROOT = -1;

    /**
     * The maximum number of times that {@link #awaitLocal} checks whether an address is usable, at one-millisecond
     * intervals. An address normally becomes usable within tens of microseconds, or one scheduler time slice on a busy
     * machine.
     */
    private static final int MAX_POLLS = 1000;

    private final NetlinkSocket socket;
    private final boolean isUp;
    private final byte[] group;
    private final String alias;
    private final String name;
    private final int index;
    private final boolean hasBroadcast;
    private final boolean usesArp;

    private Link(NetlinkSocket socket, String name, int index) {
        this.socket = socket;
        this.isUp = (socket.linkFlags() & IFF_UP) != 0;
        this.group = socket.linkAttribute(IFLA_GROUP);
        byte[] terminated = socket.linkAttribute(IFLA_IFALIAS);
        this.alias = new String(terminated, 0, Math.max(terminated.length - 1, 0), StandardCharsets.UTF_8);
        this.name = name;
        this.index = index;
        this.hasBroadcast = (socket.linkFlags() & IFF_BROADCAST) != 0;
        this.usesArp = (socket.linkFlags() & IFF_NOARP) == 0;
    }

    /** Looks up an interface by name in the socket's namespace. */
    public static Link named(NetlinkSocket socket, String name) throws LinuxException {
        socket.request().begin(RTM_GETLINK, 0).link(0, 0, 0).attribute(IFLA_IFNAME, name);
        int index = socket.exchange("find interface", name);
        if (index <= 0) {
            throw new LinuxException("find interface", name, Errno.ENODEV);
        }
        return new Link(socket, name, index);
    }

    /** Returns the alias of an interface that has no carrier, or an empty string if there is no such interface. */
    static String aliasWithoutCarrier(NetlinkSocket socket, String name) throws LinuxException {
        try {
            Link link = named(socket, name);
            boolean hasCarrier = !Arrays.equals(socket.linkAttribute(IFLA_CARRIER), new byte[] {0});
            return hasCarrier ? "" : link.alias;
        } catch (LinuxException e) {
            if (e.errno() == Errno.ENODEV) {
                return "";
            }
            throw e;
        }
    }

    /** Returns the alias of an interface in the calling thread's namespace, or empty if there is no such interface. */
    public static Optional<String> alias(String name) throws IOException {
        try (var socket = NetlinkSocket.open()) {
            return Optional.of(named(socket, name).alias);
        } catch (LinuxException e) {
            if (e.errno() == Errno.ENODEV) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns the alias that the interface had when it was looked up. */
    String alias() {
        return alias;
    }

    /** Deletes an interface unless it is up. Does nothing if there is no such interface. */
    static void deleteIfDown(NetlinkSocket socket, String name) throws LinuxException {
        try {
            Link link = named(socket, name);
            if (!link.isUp()) {
                link.delete();
            }
        } catch (LinuxException e) {
            if (e.errno() != Errno.ENODEV) {
                throw e;
            }
        }
    }

    public void setAlias(String alias) throws LinuxException {
        change().attribute(IFLA_IFALIAS, alias);
        socket.exchange("set alias", "of " + name);
    }

    /** Deletes the interface. This object must not be used afterwards. */
    void delete() throws LinuxException {
        socket.request().begin(NetlinkRequest.RTM_DELLINK, 0).link(index, 0, 0);
        socket.exchange("delete interface", name);
    }

    int index() {
        return index;
    }

    /** Sets an Ethernet interface's address, and turns off ARP and IPv6 neighbor discovery. */
    public void setAddressWithoutArp(MacAddress address) throws LinuxException {
        byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(address.bits()).array();
        socket.request()
                .begin(RTM_NEWLINK, 0)
                .link(index, IFF_NOARP, IFF_NOARP)
                .attribute(IFLA_ADDRESS, Arrays.copyOfRange(bytes, 2, Long.BYTES));
        socket.exchange("set address " + address + ", arp off", "of " + name);
    }

    /** Returns whether ARP was on when the interface was looked up. */
    boolean usesArp() {
        return usesArp;
    }

    void disableArp() throws LinuxException {
        socket.request().begin(RTM_NEWLINK, 0).link(index, IFF_NOARP, IFF_NOARP);
        socket.exchange("set arp off", "of " + name);
    }

    public void setMtu(int mtu) throws LinuxException {
        change().attribute(IFLA_MTU, mtu);
        socket.exchange("set MTU " + mtu, "of " + name);
    }

    /**
     * Sets the length of the interface's transmit queue (txqueuelen).
     *
     * @param packets the number of packets that can be queued before further packets are dropped
     */
    public void setTxQueueLength(int packets) throws LinuxException {
        change().attribute(IFLA_TXQLEN, packets);
        socket.exchange("set txqueuelen " + packets, "of " + name);
    }

    /**
     * Limits the size of GSO packets for the interface; the kernel segments larger ones first. Requires Linux 4.16.
     *
     * @param segments the maximum number of segments per GSO packet
     * @param bytes the maximum size of a GSO packet
     */
    public void setGsoLimits(int segments, int bytes) throws LinuxException {
        change().attribute(IFLA_GSO_MAX_SEGS, segments).attribute(IFLA_GSO_MAX_SIZE, bytes);
        socket.exchange("set gso_max_segs " + segments + ", gso_max_size " + bytes, "of " + name);
    }

    /**
     * Sets the interface's qdisc to noqueue, as on a veth. A TUN device has its own queue and drops packets there, so
     * any other qdisc would only add overhead.
     */
    public void setNoQueue() {
        socket.request()
                .begin(NetlinkRequest.RTM_NEWQDISC, NLM_F_CREATE)
                .trafficControl(index, TC_H_ROOT)
                .attribute(TCA_KIND, "noqueue");
        try {
            socket.exchange("set qdisc noqueue", "of " + name);
        } catch (LinuxException e) {
            // The kernel has no traffic control support; the device works without it.
        }
    }

    /** Returns whether the interface was up when it was looked up. */
    boolean isUp() {
        return isUp;
    }

    /** Returns the group that the interface was in when it was looked up. The default is 0. */
    int group() {
        return group.length == 0
                ? 0
                : ByteBuffer.wrap(group).order(ByteOrder.nativeOrder()).getInt();
    }

    void setGroup(int number) throws LinuxException {
        change().attribute(IFLA_GROUP, number);
        socket.exchange("set group " + number, "of " + name);
    }

    public void setUp() throws LinuxException {
        socket.request().begin(RTM_NEWLINK, 0).link(index, IFF_UP, IFF_UP);
        socket.exchange("set up", name);
    }

    /**
     * Disables link-local IPv6 address generation, and thereby router solicitations. Must be called before
     * {@link #setUp}. Does nothing if IPv6 is disabled.
     */
    public void disableAddressGeneration() throws LinuxException {
        var request = change();
        int families = request.beginNested(IFLA_AF_SPEC);
        int inet6 = request.beginNested(SocketCalls.AF_INET6);
        request.attribute(IFLA_INET6_ADDR_GEN_MODE, IN6_ADDR_GEN_MODE_NONE)
                .endNested(inet6)
                .endNested(families);
        try {
            socket.exchange("set addrgenmode none", "of " + name);
        } catch (LinuxException e) {
            switch (e.errno()) {
                case Errno.EAFNOSUPPORT, Errno.EOPNOTSUPP, Errno.EPROTONOSUPPORT, Errno.EINVAL -> {}
                default -> throw e;
            }
        }
    }

    /**
     * Adds an address. IPv6 duplicate address detection is disabled, because addresses come from a pool and must be
     * usable immediately.
     */
    public void addAddress(IpAddress address, int prefixLength) throws LinuxException {
        var request = socket.request()
                .begin(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL)
                .address(Sockaddr.family(address), prefixLength, index)
                .attribute(IFA_LOCAL, address)
                .attribute(IFA_ADDRESS, address);
        if (!address.isIpv4()) {
            request.attribute(IFA_FLAGS, IFA_F_NODAD);
        } else if (hasBroadcast && prefixLength < Integer.SIZE - 1) { // A /31 has no broadcast address (RFC 3021).
            request.bigEndian(IFA_BROADCAST, address.lowInt() | -1 >>> prefixLength);
        }
        socket.exchange("add address", address + "/" + prefixLength + " to " + name);
    }

    /**
     * Waits until the kernel accepts packets for the given interface address. The interface must be up. The kernel
     * finishes configuring an IPv6 address asynchronously (addrconf_dad_work), even without duplicate address
     * detection, and drops packets until then. The wait times out silently after one second, because a longer delay
     * should not prevent startup.
     */
    public void awaitLocal(IpAddress address) throws LinuxException {
        for (int i = 0; i < MAX_POLLS && !isLocal(address); i++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private boolean isLocal(IpAddress address) throws LinuxException {
        socket.request()
                .begin(RTM_GETROUTE, 0)
                .route(Sockaddr.family(address), address.bits(), 0, 0, 0, 0)
                .attribute(RTA_DST, address);
        try {
            return socket.exchange("find route", "to " + address) == RTN_LOCAL;
        } catch (LinuxException e) {
            if (e.errno() == Errno.ENETUNREACH || e.errno() == Errno.EHOSTUNREACH) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Adds a route through this interface to the main routing table.
     *
     * @param gateway the next hop, in a subnet of this interface, or null if the destination is on-link
     */
    public void addRoute(IpAddress destination, int prefixLength, @Nullable IpAddress gateway) throws LinuxException {
        addRoute(destination, prefixLength, gateway, 0);
    }

    /**
     * Adds a route with a metric. Among the routes to one destination, the kernel uses the one with the lowest metric.
     *
     * @param metric the metric, or 0 for the kernel's default
     */
    public void addRoute(IpAddress destination, int prefixLength, @Nullable IpAddress gateway, int metric)
            throws LinuxException {
        int scope = gateway == null && destination.isIpv4() ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
        var request = socket.request()
                .begin(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_EXCL)
                .route(Sockaddr.family(destination), prefixLength, RT_TABLE_MAIN, RTPROT_STATIC, scope, RTN_UNICAST)
                .attribute(RTA_DST, destination)
                .attribute(RTA_OIF, index);
        if (gateway != null) {
            request.attribute(RTA_GATEWAY, gateway);
        }
        if (metric != 0) {
            request.attribute(RTA_PRIORITY, metric);
        }
        var via = gateway == null ? "" : " via " + gateway;
        socket.exchange("add route", destination + "/" + prefixLength + via + " dev " + name);
    }

    /** Deletes the main table's default route through this interface, if there is one for the address's family. */
    void deleteDefaultRoute(IpAddress any) throws LinuxException {
        socket.request()
                .begin(RTM_DELROUTE, 0)
                .route(Sockaddr.family(any), 0, RT_TABLE_MAIN, 0, RT_SCOPE_NOWHERE, 0)
                .attribute(RTA_OIF, index);
        try {
            socket.exchange("delete route", any + "/0 dev " + name);
        } catch (LinuxException e) {
            if (e.errno() != Errno.ESRCH && e.errno() != Errno.EOPNOTSUPP) { // The latter means a kernel without IPv6.
                throw e;
            }
        }
    }

    /**
     * Moves the interface to another namespace and renames it. This object must not be used afterwards.
     *
     * @throws LinuxException with EEXIST if the name is in use there; the interface may then have been moved under its
     *     old name
     */
    public void moveTo(NetworkNamespace namespace, String newName) throws LinuxException {
        int descriptor = namespace.open();
        try {
            change().attribute(IFLA_NET_NS_FD, descriptor).attribute(IFLA_IFNAME, newName);
            socket.exchange("move interface", newName + " to " + namespace);
        } finally {
            FileCalls.close(descriptor);
        }
    }

    private NetlinkRequest change() {
        return socket.request().begin(RTM_NEWLINK, 0).link(index, 0, 0);
    }
}
