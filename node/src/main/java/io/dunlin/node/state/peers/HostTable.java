package io.dunlin.node.state.peers;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.Table;
import io.dunlin.node.state.records.HostRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The {@linkplain HostRecord addresses that other members' hosts have}. A lookup reads the gossip table itself, so it knows
 * whatever this node has confirmed to a peer. Thread-safe, and lock-free while the table does not change.
 */
public final class HostTable {
    private record Snapshot(Set<Row> rows, Map<InetAddress, String> owners) {}

    private final ClusterMember member;
    private final Table table;
    private volatile Snapshot snapshot = new Snapshot(Set.of(), Map.of());

    public HostTable(ClusterMember member) {
        this.member = member;
        this.table = member.table(HostRecord.TABLE);
    }

    /** Replaces this host's addresses. Only the first {@value HostRecord#MAX_ADDRESSES} are announced. */
    public void announce(List<InetAddress> addresses) {
        var host = new HostRecord(addresses.stream()
                .limit(HostRecord.MAX_ADDRESSES)
                .map(IpAddress::of)
                .toList());
        member.put(table, member.config().name(), host.encode());
    }

    /** Returns the name of a member for each address. The map must not be modified. */
    @SuppressWarnings("ReferenceEquality") // A table returns the same snapshot until it changes.
    public Map<InetAddress, String> owners() {
        Snapshot current = snapshot;
        return current.rows() == table.rows() ? current.owners() : rebuild();
    }

    private synchronized Map<InetAddress, String> rebuild() {
        Set<Row> rows = table.rows();
        // Gossip hides the rows of a failed member, whose programs may still be running.
        var owners = new HashMap<>(snapshot.owners());
        owners.values().removeIf(owner -> table.get(owner) != null || member.hasDeparted(owner));
        String self = member.config().name();
        for (Row row : rows) {
            if (row.key().equals(row.owner()) && !row.owner().equals(self)) {
                HostRecord.decode(row.value())
                        .ifPresent(host ->
                                host.addresses().forEach(each -> owners.put(each.toInetAddress(), row.owner())));
            }
        }
        snapshot = new Snapshot(rows, owners);
        return owners;
    }
}
