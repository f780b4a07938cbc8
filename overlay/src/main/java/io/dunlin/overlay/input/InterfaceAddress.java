package io.dunlin.overlay.input;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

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

    /**
     * Returns an address of the interface, preferring IPv4 to IPv6 and skipping link-local addresses. Returns empty if
     * the interface does not exist or has no such address.
     */
    public static Optional<IpAddress> find(String name) {
        return addresses(name)
                .filter(address -> !address.isLinkLocalAddress())
                .map(IpAddress::of)
                .min(Comparator.comparing((IpAddress address) -> !address.isIpv4())
                        .thenComparing(IpAddress::toString));
    }

    /** Returns whether the address is still assigned to the interface. */
    public static boolean has(String name, IpAddress address) {
        return addresses(name).anyMatch(address.toInetAddress()::equals);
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
                .orElseThrow(() -> new IllegalArgumentException("interface \"" + name
                        + "\" has no address on this host: 'ip address' lists the available interfaces"));
    }

    private static Stream<InetAddress> addresses(String name) {
        try {
            NetworkInterface found = NetworkInterface.getByName(name);
            return found == null ? Stream.empty() : found.inetAddresses();
        } catch (SocketException e) {
            return Stream.empty();
        }
    }
}
