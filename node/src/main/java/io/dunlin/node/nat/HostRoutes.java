package io.dunlin.node.nat;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.Optional;

/** Queries the interfaces and routes of the calling thread's network namespace. It sends no packets. */
final class HostRoutes implements LocalAddresses.Host {
    private static final PrintableLog LOG = PrintableLog.of(HostRoutes.class);

    @Override
    public Optional<IpAddress> sourceFor(InetSocketAddress destination) {
        try (var channel = DatagramChannel.open()) {
            var local = (InetSocketAddress) channel.connect(destination).getLocalAddress();
            return Optional.of(local.getAddress())
                    .filter(address -> !address.isAnyLocalAddress() && !address.isLinkLocalAddress())
                    .map(IpAddress::of);
        } catch (IOException _) {
            return Optional.empty(); // There is no route, as is normal while the host changes networks.
        }
    }

    @Override
    public List<IpAddress> onInterfaceOf(IpAddress address) {
        try {
            NetworkInterface found = NetworkInterface.getByInetAddress(address.toInetAddress());
            return found == null
                    ? List.of()
                    : found.inetAddresses()
                            .filter(each -> IpAddress.of(each).equals(address) || isAvailable(each))
                            .map(IpAddress::of)
                            .toList();
        } catch (SocketException e) {
            LOG.debug("cannot list the addresses of this host: {}", e.getMessage());
            return List.of(address);
        }
    }

    /**
     * Returns whether a global address can be bound. It cannot during duplicate address detection, or if the JDK has
     * listed an IPv6 address of the process's network namespace instead of the thread's.
     */
    private static boolean isAvailable(InetAddress address) {
        if (address.isLinkLocalAddress()) {
            return false;
        }
        try (var channel = DatagramChannel.open()) {
            channel.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException | UnsupportedAddressTypeException _) {
            return false;
        }
    }
}
