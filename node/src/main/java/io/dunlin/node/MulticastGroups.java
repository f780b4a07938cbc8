package io.dunlin.node;

import io.dunlin.node.network.endpoints.EndpointGroups;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Set;

/**
 * The multicast groups of an endpoint. Obtained from {@link Endpoint#groups()}. An endpoint's sockets join groups through
 * this class, and a workload with a TUN device joins them through IGMP and MLD, so only a program that reads
 * {@linkplain Endpoint#packets packets} needs to call it. Broadcast, 224.0.0.0/24 and ff02::1 arrive without a join.
 *
 * <p>Thread-safe. No method waits for the node's lock or for the network.
 */
public final class MulticastGroups {
    private final EndpointGroups groups;

    MulticastGroups(EndpointGroups groups) {
        this.groups = groups;
    }

    /**
     * Joins a group. Packets from this node arrive once the method returns, and packets from other nodes once gossip has
     * reached them. Joins are counted: the endpoint stays a member until each has been undone by {@link #leave}.
     *
     * @throws IllegalArgumentException if the address is not a multicast address
     * @throws IllegalStateException if the network does not have the {@linkplain NetworkOptions#multicast multicast
     *     option}, the endpoint is a member of 256 other groups, or it has been detached
     */
    public void join(IpAddress group) {
        groups.join(group);
    }

    /** Undoes one {@link #join} of the group. Does nothing if there is none. */
    public void leave(IpAddress group) {
        groups.leave(group);
    }

    /** Returns a snapshot of the groups that the endpoint has joined, by a call or by an IGMP or MLD report. */
    public Set<IpAddress> joined() {
        return groups.joined();
    }
}
