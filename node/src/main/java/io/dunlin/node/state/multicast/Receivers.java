package io.dunlin.node.state.multicast;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The local endpoints and the VTEPs that receive a group's packets. Immutable. */
public final class Receivers {
    private final GroupMember[] members;
    private final IpAddress[] vteps;

    Receivers(Collection<GroupMember> members, Collection<IpAddress> vteps) {
        this.members = members.toArray(GroupMember[]::new);
        this.vteps = vteps.toArray(IpAddress[]::new);
    }

    /**
     * Returns the number of copies of one packet, or 0 if nobody but its sender is a member. For speed, the count may
     * include the sender.
     *
     * @param sender the local endpoint that sent the packet, or null if it came from the underlay
     */
    public int countFor(@Nullable GroupMember sender) {
        if (sender == null) {
            return members.length;
        }
        return vteps.length + (members.length == 1 && members[0].equals(sender) ? 0 : members.length);
    }

    public int members() {
        return members.length;
    }

    public GroupMember member(int index) {
        return members[index];
    }

    public int vteps() {
        return vteps.length;
    }

    public IpAddress vtep(int index) {
        return vteps[index];
    }
}
