package io.dunlin.node.state.multicast;

import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the data path knows about a node's multicast networks. The {@link GroupDirectory} writes it, and all workers read
 * it without locking or allocating.
 */
public final class GroupTable {
    /** The key of a network's entry for groups without known members. Every multicast network has that entry. */
    static final IpAddress OTHER_GROUPS = new IpAddress(0, 0);

    private volatile AddressMap<Receivers> groups = AddressMap.empty();

    /** The endpoint that each device queue belongs to. */
    private final Map<PacketDevice, GroupMember> senders = new ConcurrentHashMap<>();

    GroupTable() {}

    /** Returns whether the network has the multicast option. */
    public boolean covers(int vni) {
        return groups.get(vni, OTHER_GROUPS.high(), OTHER_GROUPS.low()) != null;
    }

    /** Returns the receivers of packets to a group or broadcast address, or null if the network has no multicast. */
    public @Nullable Receivers receivers(int vni, long high, long low) {
        AddressMap<Receivers> snapshot = groups;
        Receivers known = GroupAddress.isMulticast(high, low) && !GroupAddress.isFlooded(high, low)
                ? snapshot.get(vni, high, low)
                : snapshot.get(vni, GroupAddress.ALL_HOSTS.high(), GroupAddress.ALL_HOSTS.low());
        return known != null ? known : snapshot.get(vni, OTHER_GROUPS.high(), OTHER_GROUPS.low());
    }

    /** Returns the endpoint that sends through a device queue, or null if that device may not send to groups. */
    public @Nullable GroupMember sender(PacketDevice queue) {
        return senders.get(queue);
    }

    void forEachGroup(Vni vni, Consumer<GroupRecord> action) {
        groups.forEachIn(vni.value(), (address, _) -> action.accept(new GroupRecord(vni, address)));
    }

    void addSender(GroupMember member) {
        PacketDevice device = member.route().device();
        for (int i = 0; i < device.queues(); i++) {
            senders.put(device.queue(i), member);
        }
    }

    void removeSender(GroupMember member) {
        PacketDevice device = member.route().device();
        for (int i = 0; i < device.queues(); i++) {
            senders.remove(device.queue(i));
        }
    }

    /** Applies changes atomically. Must not be called concurrently. */
    void update(Consumer<AddressMap.Edit<Receivers>> changes) {
        AddressMap.Edit<Receivers> edit = groups.edit();
        changes.accept(edit);
        groups = edit.commit();
    }
}
