package io.dunlin.daemon.cni;

import io.dunlin.daemon.cni.CniAttachments.Attached;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Verifies that a container's interface is configured in the kernel, using two socket calls. A bind succeeds only if
 * the address is assigned. Connecting a UDP socket performs a route lookup without sending a packet. The lookup also
 * detects an interface that is down, because such an interface has no routes.
 */
final class InterfaceCheck {
    private static final int DISCARD_PORT = 9;

    private InterfaceCheck() {}

    /**
     * Checks the addresses and routes of an attachment.
     *
     * @throws CniException if the interface is down or has lost an address or route
     */
    static void require(Attached attached) throws CniException {
        CniAttachment attachment = attached.attachment();
        Optional<String> fault;
        try {
            fault = NetworkNamespace.of(Path.of(attachment.namespace())).call(() -> fault(attached));
        } catch (IOException e) {
            fault = Optional.of("cannot be checked: " + e.getMessage());
        }
        if (fault.isPresent()) {
            throw new CniException(
                    CniException.ATTACHMENT_MISMATCH,
                    "interface " + attachment.device() + " of container " + attachment.container() + " " + fault.get());
        }
    }

    private static Optional<String> fault(Attached attached) throws IOException {
        for (IpAddress address : attached.spec().addresses()) {
            Cidr subnet = attached.network().spec().subnetOf(address).orElseThrow();
            if (!isAssigned(address)) {
                return Optional.of("is missing the address " + address);
            }
            if (!isConnected(subnet, CniResult.gateway(attached.network(), subnet))) {
                return Optional.of("is down, or has no route to " + subnet);
            }
        }
        return Optional.empty();
    }

    private static boolean isAssigned(IpAddress address) throws IOException {
        try (var socket = DatagramChannel.open()) {
            socket.bind(new InetSocketAddress(address.toInetAddress(), 0));
            return true;
        } catch (SocketException e) {
            return false;
        }
    }

    /**
     * Returns whether the container's interface has a route to the subnet. The check inspects the source address that
     * the kernel selects. If the lookup fell back to a default route on another interface, that address is outside the
     * subnet.
     */
    private static boolean isConnected(Cidr subnet, IpAddress gateway) throws IOException {
        try (var socket = DatagramChannel.open()) {
            socket.connect(new InetSocketAddress(gateway.toInetAddress(), DISCARD_PORT));
            return subnet.contains(IpAddress.of(socket.socket().getLocalAddress()));
        } catch (SocketException e) {
            return false;
        }
    }
}
