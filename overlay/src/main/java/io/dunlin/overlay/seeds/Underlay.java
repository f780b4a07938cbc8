package io.dunlin.overlay.seeds;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.InterfaceAddress;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Chooses the address of this host at which other nodes reach the JVM. No packet is sent. */
public final class Underlay {
    /** Addresses that are reserved for documentation, so that only a default route leads to them. */
    private static final List<String> BEYOND_DEFAULT_ROUTE = List.of("198.51.100.1", "2001:db8::1");

    private static final List<String> CONTAINER_BRIDGES =
            List.of("docker", "br-", "veth", "virbr", "cni", "podman", "dunlin");

    private Underlay() {}

    /**
     * Returns the address that the user has named, directly or by its interface.
     *
     * @throws BadInput if this host does not have it
     */
    public static InetAddress named(String text) throws SocketException {
        Optional<IpAddress> found =
                InterfaceAddress.isName(text) ? InterfaceAddress.find(text) : Optional.of(IpAddress.parse(text));
        if (found.isEmpty() || !isLocal(found.get().toInetAddress())) {
            throw new BadInput(
                    "address " + text + " is not an address or interface of this host: omit the option, or choose from "
                            + candidates().stream().map(IpAddress::of).toList());
        }
        return found.get().toInetAddress();
    }

    /** Returns the source address of the default route, or else that of the best interface, or else loopback. */
    public static InetAddress automatic() throws SocketException {
        for (String outside : BEYOND_DEFAULT_ROUTE) {
            Optional<InetAddress> source = sourceFor(IpAddress.parse(outside).toInetAddress());
            if (source.isPresent()) {
                return source.get();
            }
        }
        return candidates().stream().findFirst().orElse(InetAddress.getLoopbackAddress());
    }

    /** Returns the source address of the route to the destination, or empty if there is no route. */
    public static Optional<InetAddress> sourceFor(InetAddress destination) {
        try (var channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(destination, 1));
            return Optional.of(((InetSocketAddress) channel.getLocalAddress()).getAddress())
                    .filter(source -> !source.isAnyLocalAddress()
                            && (source instanceof Inet4Address || !source.isLinkLocalAddress()));
        } catch (IOException | UnsupportedAddressTypeException _) {
            return Optional.empty();
        }
    }

    static boolean isLocal(InetAddress address) throws SocketException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    /** Returns the addresses that other hosts may reach, with container bridges last and IPv4 before IPv6. */
    private static List<InetAddress> candidates() throws SocketException {
        return NetworkInterface.networkInterfaces()
                .filter(Underlay::isUp)
                .sorted(Comparator.comparing((NetworkInterface each) ->
                                CONTAINER_BRIDGES.stream().anyMatch(each.getName()::startsWith))
                        .thenComparingInt(NetworkInterface::getIndex))
                .flatMap(each -> each.inetAddresses()
                        .sorted(Comparator.comparing(address -> !(address instanceof Inet4Address))))
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .toList();
    }

    private static boolean isUp(NetworkInterface device) {
        try {
            return device.isUp();
        } catch (SocketException _) {
            return false; // The interface was removed after it was listed.
        }
    }
}
