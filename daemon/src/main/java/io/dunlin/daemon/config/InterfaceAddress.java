package io.dunlin.daemon.config;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** The address that an interface of this host has just now: a node's file may name the interface, where DHCP or an administrator gives it others. */
public final class InterfaceAddress {
    private InterfaceAddress() {}

    /** Whether a text is the name of an interface, and no address, neither a right one nor a mistyped one. */
    public static boolean isName(String text) {
        // Linux allows 15 bytes without blanks, colons and slashes (dev_valid_name in net/core/dev.c).
        // A name with a dot is a VLAN's, such as eth0.100, or else a host's.
        return text.length() <= 15 && text.matches("[A-Za-z][^\\s/:.]*(\\.\\d+)?");
    }

    /** An IPv4 address before one of IPv6, and none that is only good on its link; empty if it has none, or there is no such interface. */
    public static Optional<IpAddress> find(String name) {
        return addresses(name)
                .filter(address -> !address.isLinkLocalAddress())
                .map(IpAddress::of)
                .min(Comparator.comparing((IpAddress address) -> !address.isIpv4())
                        .thenComparing(IpAddress::toString));
    }

    /** Whether the interface still has it. */
    public static boolean has(String name, IpAddress address) {
        return addresses(name).anyMatch(address.toInetAddress()::equals);
    }

    /** As {@link #find}; what is missing is the fault of the file that names the interface. */
    static IpAddress require(String name) {
        return find(name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "interface \"" + name + "\" has no address on this host: 'ip address' lists those there are"));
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
