package io.dunlin.overlay.input;

import io.dunlin.common.text.Excerpt;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Looks up the current address of a network interface. The configuration file may name an interface instead of an
 * address, for hosts whose address is changed by DHCP or an administrator.
 */
public final class InterfaceAddress {
    private InterfaceAddress() {}

    /** Returns whether a string looks like an interface name, as opposed to an IP address (even a mistyped one). */
    public static boolean isName(String text) {
        // Linux interface names have at most 15 bytes, and no white space, colons or slashes (dev_valid_name in
        // net/core/dev.c). A dot is accepted only before a VLAN ID, as in eth0.100; other dotted names are taken to be
        // host names.
        return text.length() <= 15 && text.matches("[A-Za-z][^\\s/:.]*(\\.\\d+)?");
    }

    /** An address of an interface, with the length of its subnet's prefix. */
    record Assigned(IpAddress address, int prefixLength) {}

    /**
     * Returns the primary address of the interface, preferring IPv4 to IPv6 and skipping link-local addresses. Returns
     * empty if the interface does not exist or has no such address.
     */
    public static Optional<IpAddress> find(String name) {
        List<Assigned> all = device(name).stream()
                .flatMap(device -> device.getInterfaceAddresses().stream())
                .filter(each -> !each.getAddress().isLinkLocalAddress())
                .map(each -> new Assigned(IpAddress.of(each.getAddress()), each.getNetworkPrefixLength()))
                .toList();
        return primary(all.reversed()); // The JDK reverses the kernel's order.
    }

    /**
     * Selects the address that is least likely to move to another host. A floating address, such as keepalived's, has no
     * subnet of its own, or was added after the host's. The order of IPv6 addresses says nothing about their age.
     */
    static Optional<IpAddress> primary(List<Assigned> inKernelOrder) {
        return inKernelOrder.stream()
                .sorted(Comparator.comparing((Assigned each) -> !each.address().isIpv4())
                        .thenComparing(each -> each.address().toInetAddress().isLoopbackAddress())
                        .thenComparing(
                                each -> each.prefixLength() == each.address().bits())
                        .thenComparing(each ->
                                each.address().isIpv4() ? "" : each.address().toString()))
                .map(Assigned::address)
                .findFirst();
    }

    /** Returns the known address while the interface has it, and otherwise the interface's primary address. */
    public static Optional<IpAddress> find(String name, IpAddress known) {
        // Nodes that advertise IPv6 on a dual-stack interface have their data path on IPv4.
        return find(name).map(primary -> primary.isIpv4() == known.isIpv4() && has(name, known) ? known : primary);
    }

    /** Returns whether the address is still assigned to the interface. */
    public static boolean has(String name, IpAddress address) {
        return device(name).stream().flatMap(NetworkInterface::inetAddresses).anyMatch(address.toInetAddress()::equals);
    }

    /**
     * Returns whether a socket can use an address of this host. A new IPv6 address is listed for about a second before
     * that, during duplicate address detection.
     */
    public static boolean isUsable(IpAddress address) {
        InetAddress given = address.toInetAddress();
        if (given.isLoopbackAddress() || given.isAnyLocalAddress()) {
            return true;
        }
        try (var _ = new DatagramSocket(0, given)) {
            return NetworkInterface.getByInetAddress(given) != null; // ip_nonlocal_bind lets any address be bound.
        } catch (SocketException _) {
            return false;
        }
    }

    /** Returns the interface's address as {@link #find} does, but throws a configuration error if there is none. */
    public static IpAddress require(String name) {
        return find(name)
                .orElseThrow(() -> new IllegalArgumentException("interface \"" + Excerpt.of(name)
                        + "\" has no address on this host: 'ip address' lists the available interfaces"));
    }

    private static Optional<NetworkInterface> device(String name) {
        try {
            return Optional.ofNullable(NetworkInterface.getByName(name));
        } catch (SocketException e) {
            return Optional.empty();
        }
    }
}
