package io.dunlin.node.network.endpoints;

import io.dunlin.node.NetworkSpec;
import io.dunlin.node.state.multicast.GroupAddress;
import io.dunlin.node.state.multicast.GroupDirectory;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.tcp.sockets.internal.MulticastLink;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The multicast groups of an endpoint, for its sockets and for the application. Thread-safe.
 *
 * @param member the endpoint, or null if it takes no part in multicast
 */
public record EndpointGroups(
        NetworkSpec network,
        GroupDirectory directory,
        @Nullable GroupMember member) implements MulticastLink {
    @Override
    public void join(IpAddress group) {
        if (!GroupAddress.isMulticast(group.high(), group.low())) {
            throw new IllegalArgumentException(
                    "cannot join " + group + ": expected a multicast address, in 224.0.0.0/4 or ff00::/8");
        }
        if (member == null) {
            throw new IllegalStateException("cannot join group " + group + ": network \"" + network.name()
                    + "\" has no multicast; create it with the multicast option");
        }
        directory.join(member, group);
    }

    @Override
    public void leave(IpAddress group) {
        if (member != null) {
            directory.leave(member, group);
        }
    }

    @Override
    public List<IpAddress> broadcastAddresses() {
        return network.subnets().stream()
                .map(Cidr::last)
                .filter(IpAddress::isIpv4)
                .toList();
    }

    public Set<IpAddress> joined() {
        return member == null ? Set.of() : directory.groupsOf(member);
    }
}
