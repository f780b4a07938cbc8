package io.dunlin.runners.containers.firewall;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.stream.IntStream;

/** Finds the subnet from which Docker would give a container of an overlay network its address for the outside. */
final class BridgeSubnet {
    /** Docker's bridge has no IPv6 by default, and otherwise has a unique local prefix such as this. */
    private static final Cidr IPV6 = Cidr.parse("fd64:756e:6c69::/64");

    private BridgeSubnet() {}

    /** Returns the subnet of {@code docker_gwbridge}, or else the first one of Docker's pool that the host does not use. */
    static Cidr find(boolean isIpv4) throws SocketException {
        var used = new ArrayList<Cidr>();
        for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
            for (InterfaceAddress address : device.getInterfaceAddresses()) {
                IpAddress own = IpAddress.of(address.getAddress());
                if (own.isIpv4() == isIpv4
                        && !address.getAddress().isLinkLocalAddress()
                        && address.getNetworkPrefixLength() >= Byte.SIZE) {
                    used.add(subnetOf(own, address.getNetworkPrefixLength()));
                    if (device.getName().equals(Traffic.BRIDGE)) {
                        return used.getLast();
                    }
                }
            }
        }
        return !isIpv4
                ? IPV6
                : IntStream.range(18, 32) // 172.17.0.0/16 belongs to docker0.
                        .mapToObj(second -> Cidr.parse("172." + second + ".0.0/16"))
                        .filter(subnet -> used.stream().noneMatch(subnet::overlaps))
                        .findFirst()
                        .orElse(fallback(true));
    }

    /** Returns a subnet without looking at the host. */
    static Cidr fallback(boolean isIpv4) {
        return isIpv4 ? Cidr.parse("192.168.0.0/20") : IPV6;
    }

    private static Cidr subnetOf(IpAddress address, int prefix) {
        int hostBits = address.bits() - prefix;
        long high = hostBits <= Long.SIZE ? address.high() : address.high() & (-1L << (hostBits - Long.SIZE));
        long low = hostBits >= Long.SIZE ? 0 : address.low() & (-1L << hostBits);
        return new Cidr(new IpAddress(high, low), prefix);
    }
}
