package io.dunlin.node;

import io.dunlin.tcp.sockets.MulticastLink;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/** Connects the sockets of an endpoint to its multicast groups. */
record EndpointMulticast(NetworkSpec network, MulticastGroups groups) implements MulticastLink {
    @Override
    public void join(IpAddress group) {
        groups.join(group);
    }

    @Override
    public void leave(IpAddress group) {
        groups.leave(group);
    }

    @Override
    public List<IpAddress> broadcastAddresses() {
        return network.subnets().stream()
                .map(Cidr::last)
                .filter(IpAddress::isIpv4)
                .toList();
    }
}
