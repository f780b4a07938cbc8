package io.dunlin.node.platform;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Lists the destinations that the host has specific routes to. An overlay subnet would hide them from its endpoints. */
public final class HostRoutes {
    /** Shorter prefixes stand for a default route, such as the two halves of the address space that a VPN installs. */
    private static final int MIN_PREFIX = 8;

    private HostRoutes() {}

    /** Returns the subnets of the interfaces and, on Linux, the IPv4 routes, each with the name of its interface. */
    public static Map<Cidr, String> list() throws IOException {
        var routes = new LinkedHashMap<Cidr, String>();
        for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            for (InterfaceAddress each : device.getInterfaceAddresses()) {
                int bits = each.getAddress() instanceof Inet4Address ? 32 : 128;
                if (each.getNetworkPrefixLength() >= MIN_PREFIX && each.getNetworkPrefixLength() <= bits) {
                    routes.put(
                            subnet(IpAddress.of(each.getAddress()), each.getNetworkPrefixLength()), device.getName());
                }
            }
        }
        for (KernelRoute route : KernelRoute.read()) {
            if (route.destination().base().isIpv4() && route.destination().prefix() >= MIN_PREFIX) {
                routes.put(route.destination(), route.device());
            }
        }
        return routes;
    }

    /** Describes the first of the {@linkplain #list listed} routes that a subnet overlaps, if there is one. */
    public static Optional<String> overlap(Cidr subnet, Map<Cidr, String> routes) {
        return routes.entrySet().stream()
                // A daemon on this host may have a TUN device in the same network, which hides nothing.
                .filter(route ->
                        subnet.overlaps(route.getKey()) && !route.getValue().startsWith("dunlin"))
                .findFirst()
                .map(route -> "subnet " + subnet + " overlaps the host's route to " + route.getKey() + " on "
                        + route.getValue());
    }

    private static Cidr subnet(IpAddress address, int prefix) {
        int hostBits = address.bits() - prefix;
        long high = hostBits <= Long.SIZE ? address.high() : address.high() & -1L << hostBits - Long.SIZE;
        long low = hostBits >= Long.SIZE ? 0 : address.low() & -1L << hostBits;
        return new Cidr(new IpAddress(high, low), prefix);
    }
}
