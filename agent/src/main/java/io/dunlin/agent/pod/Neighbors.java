package io.dunlin.agent.pod;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.Subnet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.channels.SocketChannel;
import java.util.List;

/**
 * Tells the members on this pod's link its MAC address.
 *
 * <p>If the pod has reused an IP address, they can keep the previous holder's MAC address for almost a minute. That does not
 * affect a Service's calls through kube-proxy, which the node forwards, but members call each other directly. A gratuitous ARP
 * needs privileges, whereas any connection attempt makes the kernel send a request that has the same effect.
 */
final class Neighbors {
    private static final PrintableLog LOG = PrintableLog.of(Neighbors.class);

    /** All pods of a node share the limit of its neighbor table. With IPv4, one request corrects the whole link. */
    static final int MAX_NOTIFIED = 8;

    private Neighbors() {}

    /** Begins a connection to a port of some members, and abandons it. Does not block. */
    static void announce(InetAddress own, List<InetAddress> members, int port) {
        try {
            NetworkInterface link = NetworkInterface.getByInetAddress(own);
            for (InterfaceAddress assigned :
                    link == null ? List.<InterfaceAddress>of() : link.getInterfaceAddresses()) {
                if (assigned.getAddress().equals(own)) {
                    select(own, assigned.getNetworkPrefixLength(), members)
                            .forEach(member -> dial(new InetSocketAddress(member, port)));
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot read the pod's subnet to announce its address", e);
        }
    }

    /** Returns the first few other members in the pod's subnet. */
    static List<InetAddress> select(InetAddress own, int prefix, List<InetAddress> members) {
        Subnet subnet = Subnet.of(Address.of(own), prefix);
        return members.stream()
                .filter(member -> !member.equals(own) && subnet.contains(Address.of(member)))
                .limit(MAX_NOTIFIED)
                .toList();
    }

    private static void dial(InetSocketAddress member) {
        try (var channel = SocketChannel.open()) {
            channel.configureBlocking(false);
            channel.connect(member);
        } catch (IOException e) {
            LOG.debug("cannot announce the pod's address to {}: {}", member, e.toString());
        }
    }
}
