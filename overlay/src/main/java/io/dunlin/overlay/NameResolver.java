package io.dunlin.overlay;

import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** Resolves names and address literals for {@link Overlay#resolve}. */
final class NameResolver {
    private NameResolver() {}

    static List<InetAddress> resolve(OverlayNetwork network, Endpoint endpoint, String name)
            throws UnknownHostException {
        if (endpoint.socketHost().isClosed() && literal(name).isEmpty()) {
            throw new UnknownHostException(name + ": the overlay is closed");
        }
        List<IpAddress> found = network.services()
                .zone()
                .flatMap(zone -> zone.addressesOf(name))
                .orElseGet(() -> literal(name));
        if (found.isEmpty()) {
            String problem = "no running endpoint or service in network "
                    + network.spec().name() + " has this name";
            throw SocketStack.of(endpoint.socketHost()).unknownHost(name, problem);
        }
        var addresses = new ArrayList<InetAddress>();
        for (IpAddress each : found) {
            addresses.add(InetAddress.getByAddress(name, each.toInetAddress().getAddress()));
        }
        return List.copyOf(addresses);
    }

    private static List<IpAddress> literal(String text) {
        try {
            return List.of(IpAddress.parse(text));
        } catch (IllegalArgumentException _) {
            return List.of(); // It is a name.
        }
    }
}
