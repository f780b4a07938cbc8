package io.dunlin.node.state.addresses;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.Subnet;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;

/**
 * Converts addresses and subnets between the IPAM types and the data-path types. The two modules are independent, but
 * use the same 128-bit representation.
 */
public final class IpamAddresses {
    private IpamAddresses() {}

    public static Subnet subnet(Cidr cidr) {
        return new Subnet(address(cidr.base()), cidr.prefix());
    }

    public static Cidr cidr(Subnet subnet) {
        return new Cidr(ip(subnet.base()), subnet.prefix());
    }

    public static Address address(IpAddress address) {
        return new Address(address.high(), address.low());
    }

    public static IpAddress ip(Address address) {
        return new IpAddress(address.high(), address.low());
    }
}
