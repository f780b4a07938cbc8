package io.dunlin.node;

import io.dunlin.node.state.multicast.GroupAddress;
import io.dunlin.node.state.multicast.GroupDirectory;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The multicast groups of an endpoint. Obtained from {@link Endpoint#groups}. An endpoint's sockets join groups through
 * this class, and a workload with a TUN device joins them through IGMP and MLD, so only a program that reads
 * {@linkplain Endpoint#packets packets} needs to call it. Broadcast, 224.0.0.0/24 and ff02::1 arrive without a join.
 *
 * <p>Thread-safe. No method waits for the node's lock or for the network.
 */
public final class MulticastGroups {
    private final String network;
    private final GroupDirectory directory;

    /** The endpoint, or null if it takes no part in multicast. */
    private final @Nullable GroupMember member;

    MulticastGroups(String network, GroupDirectory directory, @Nullable GroupMember member) {
        this.network = network;
        this.directory = directory;
        this.member = member;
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
        if (!GroupAddress.isMulticast(group.high(), group.low())) {
            throw new IllegalArgumentException(
                    "cannot join " + group + ": expected a multicast address, in 224.0.0.0/4 or ff00::/8");
        }
        if (member == null) {
            throw new IllegalStateException("cannot join group " + group + ": network \"" + network
                    + "\" has no multicast; create it with the multicast option");
        }
        directory.join(member, group);
    }

    /** Undoes one {@link #join} of the group. Does nothing if there is none. */
    public void leave(IpAddress group) {
        if (member != null) {
            directory.leave(member, group);
        }
    }

    /** Returns a snapshot of the groups that the endpoint has joined, by a call or by an IGMP or MLD report. */
    public Set<IpAddress> joined() {
        return member == null ? Set.of() : directory.groupsOf(member);
    }

    @Nullable
    GroupMember member() {
        return member;
    }
}
