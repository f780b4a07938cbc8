package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Preserves for a successor the allocations that nobody announces. Every node remembers the addresses that have
 * disappeared from gossip. An owner also publishes a {@link RetainedRecord} for each, which reaches the nodes that join
 * later. Confined to the thread of {@link AddressProtocol}.
 */
final class RetainedAddresses {
    /** The maximum number of entries that a node remembers, and that it publishes, in all networks together. */
    static final int MAX_ENTRIES = 16_384;

    private final String self;
    private final AddressCluster cluster;
    private final AddressTimes times;
    private final long quarantineNanos;

    /** The last holder of each address, keyed like a {@link RetainedRecord}, in the order of their disappearance. */
    private final SequencedMap<String, Entry> entries = new LinkedHashMap<>();

    private Map<String, RetainedRecord> published = Map.of();
    private long expiredAt;

    /** Addresses that their holder has not announced since the given time. */
    record Entry(Holder holder, List<IpAddress> addresses, long since) {}

    RetainedAddresses(String self, AddressCluster cluster, AddressTimes times, long quarantineNanos) {
        this.self = self;
        this.cluster = cluster;
        this.times = times;
        this.quarantineNanos = Math.min(quarantineNanos, times.reclaimNanos());
        this.expiredAt = times.startedAt();
    }

    void onRemoved(RowChange.Removed removed, long now) {
        Row row = removed.row();
        switch (row.table()) {
            case EndpointRecord.TABLE ->
                Announcements.ofEndpoint(row).ifPresent(each -> remember(row, each.getKey(), each.getValue(), now));
            case ServiceRecord.TABLE ->
                VirtualIps.announced(row).ifPresent(each -> remember(row, each.holder(), each.vips(), now));
            default ->
                RetainedRecord.decode(row.value()).ifPresent(record -> {
                    if (removed.cause() != RowChange.Cause.REMOVED) {
                        remember(
                                row,
                                record.holder(),
                                record.addresses(),
                                record.isPastQuarantine() ? now - quarantineNanos : now);
                    }
                });
        }
    }

    private void remember(Row row, Holder holder, List<IpAddress> addresses, long since) {
        if (addresses.isEmpty()) {
            return;
        }
        String key = row.key()
                        .substring(
                                0, row.key().length() - RowKey.name(row.key()).length())
                + addresses.getFirst();
        Entry before = entries.get(key);
        // The owner's record may predate the address's reuse by another holder.
        if (before == null || before.holder().equals(holder) || since - before.since() >= 0) {
            entries.putLast(key, new Entry(holder, addresses, since));
        }
        if (entries.size() > MAX_ENTRIES) {
            entries.pollFirstEntry();
        }
    }

    /** Forgets what a live node has released once its quarantine has ended, and what an absent node would have lost. */
    void tick(long now) {
        if (now - expiredAt >= AddressAllocator.AUDIT_INTERVAL.toNanos()) {
            expiredAt = now;
            entries.values().removeIf(each -> {
                String node = each.holder().node();
                return now - each.since()
                        >= (node.equals(self) || cluster.isAlive(node) ? quarantineNanos : times.reclaimNanos());
            });
        }
    }

    void forget(String node) {
        entries.values().removeIf(each -> each.holder().node().equals(node));
    }

    /** Removes and returns the entries of a network, starting with the most recent. */
    List<Entry> drain(Vni vni) {
        var drained = new ArrayList<Entry>();
        entries.forEach((key, each) -> {
            if (RowKey.isOf(vni, key)) {
                drained.add(each);
            }
        });
        entries.keySet().removeIf(key -> RowKey.isOf(vni, key));
        drained.sort(Comparator.comparingLong(Entry::since).reversed());
        return drained;
    }

    /** Replaces this node's rows, which are given by key. */
    void publish(Map<String, RetainedRecord> rows) {
        published.keySet().stream()
                .filter(key -> !rows.containsKey(key))
                .forEach(key -> cluster.remove(RetainedRecord.TABLE, key));
        rows.forEach((key, record) -> {
            if (!record.equals(published.get(key))) {
                cluster.put(RetainedRecord.TABLE, key, record.encode());
            }
        });
        published = rows;
    }
}
