package io.dunlin.agent.firewall;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A snapshot of this host's interfaces.
 *
 * @param addresses all addresses of the host
 * @param external those at which other hosts may reach it, starting with the underlay interface's. There are none if the
 *     host is behind NAT, where its addresses mean something else to other hosts
 * @param broadcasts the broadcast addresses of its networks
 */
record LocalHost(Set<InetAddress> addresses, List<InetAddress> external, Set<InetAddress> broadcasts) {
    static final LocalHost UNKNOWN = new LocalHost(
            Set.of(), List.of(), Set.of(IpAddress.parse("255.255.255.255").toInetAddress()));

    /** Subnets with a longer prefix have no broadcast address (RFC 3021). */
    private static final int MAX_BROADCAST_PREFIX = 30;

    /**
     * Lists the interfaces.
     *
     * @param underlay the address at which other members reach the node
     */
    static LocalHost read(InetAddress underlay) throws SocketException {
        var addresses = new HashSet<InetAddress>();
        var external = new ArrayList<InetAddress>();
        var broadcasts = new HashSet<>(UNKNOWN.broadcasts());
        for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
            List<InetAddress> own = device.inetAddresses().toList();
            addresses.addAll(own);
            boolean isUnderlay = own.contains(underlay);
            if (isUnderlay || (device.isUp() && !device.isLoopback() && !isBridge(device))) {
                external.addAll(
                        isUnderlay ? 0 : external.size(),
                        own.stream()
                                .filter(each -> !each.isLinkLocalAddress() && !each.isLoopbackAddress())
                                .toList());
            }
            if (!device.isLoopback()) {
                device.getInterfaceAddresses().forEach(each -> addBroadcasts(each, broadcasts));
            }
        }
        return new LocalHost(addresses, addresses.contains(underlay) ? external : List.of(), broadcasts);
    }

    /** A bridge for containers, such as {@code docker0}, has the same private address on many hosts. */
    private static boolean isBridge(NetworkInterface device) {
        return "Linux".equals(System.getProperty("os.name"))
                && Files.isDirectory(Path.of("/sys/class/net", device.getName(), "bridge"));
    }

    /** Linux treats the last address of a subnet as a broadcast address, even if none or another one is configured. */
    private static void addBroadcasts(InterfaceAddress own, Set<InetAddress> broadcasts) {
        if (own.getBroadcast() != null && !own.getBroadcast().isAnyLocalAddress()) {
            broadcasts.add(own.getBroadcast());
        }
        int prefix = own.getNetworkPrefixLength();
        if (own.getAddress() instanceof Inet4Address && prefix > 0 && prefix <= MAX_BROADCAST_PREFIX) {
            int last = (int) IpAddress.of(own.getAddress()).low() | (-1 >>> prefix);
            broadcasts.add(IpAddress.ofIpv4(last).toInetAddress());
        }
    }
}
