package io.dunlin.gossip;

import io.dunlin.gossip.table.Entry;
import io.dunlin.gossip.table.OwnerDigest;
import io.dunlin.gossip.table.RowRange;
import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.table.TableMessage.Want;
import io.dunlin.gossip.wire.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The table rows written by one member (their owner) in one generation, that is, since the owner last started.
 *
 * <p>The owner assigns each row update the next version number, starting at 1 and counting across all tables. A single
 * version therefore describes how up to date a replica is. A range of updates is applied only if it leaves no gap after
 * that version ({@link #accepts}). Hence no row at or below {@link #version} is ever added, and a delayed message
 * cannot resurrect a removed row. A range omits updates that a later version has overwritten. Partway through a series
 * of ranges, the rows therefore match no single version. They are consistent again once the last range has arrived
 * ({@link #isConsistent}).
 *
 * <p>Rows are indexed by key, and by version in a sorted list. The list costs 4 bytes per row and one array shift per
 * update (20 µs for 100,000 rows). A tree would cost 60 bytes per row, and a sparse log 12 bytes. Confined to the
 * protocol thread.
 */
final class OwnerRows {
    private final String owner;
    private final long generation;
    private final TableLimits limits;
    private final Map<String, TableRows> rows = new HashMap<>(4);
    private final ArrayList<Row> byVersion = new ArrayList<>(0);
    private @Nullable Tombstones tombstones;

    private long version;
    private long removalsKnown;
    private long horizon;
    private long asOf;
    private long hash;
    private long bytes;

    /** Stays set if an insertion runs out of memory, so that {@link #repair} completes it. */
    private boolean isInserting;

    /** The rows that belong to one table. They share a single copy of the table name. */
    private static final class TableRows {
        final String table;
        final Map<String, Row> rows = new HashMap<>(4);

        TableRows(String table) {
            this.table = table;
        }
    }

    /** A callback that is invoked for each table row that is added, replaced or removed. */
    interface ChangeListener {
        void changed(@Nullable Row before, @Nullable Row after);
    }

    OwnerRows(String owner, long generation, TableLimits limits) {
        this.owner = owner;
        this.limits = limits;
        this.generation = generation;
    }

    String owner() {
        return owner;
    }

    long generation() {
        return generation;
    }

    /**
     * Returns whether the rows are a consistent state as of {@link #version}, rather than part of an incomplete
     * transfer.
     */
    boolean isConsistent() {
        return version >= asOf;
    }

    /** Returns the version up to which all of the owner's row updates have been applied. */
    long version() {
        return version;
    }

    int size() {
        return byVersion.size();
    }

    /** Returns the total size of the keys and values, in bytes. */
    long bytes() {
        return bytes;
    }

    int tombstones() {
        return tombstones == null ? 0 : tombstones.size();
    }

    /** Returns the rows in version order. The result is the internal list, not a copy. */
    List<Row> rows() {
        return byVersion;
    }

    @Nullable
    Row get(String table, String key) {
        TableRows keyed = rows.get(table);
        return keyed == null ? null : keyed.rows.get(key);
    }

    OwnerDigest digest() {
        return new OwnerDigest(owner, generation, version, isConsistent() ? Math.max(hash & Long.MAX_VALUE, 1) : 0);
    }

    /** Returns a fetch request for the row updates after the locally known version. */
    Want want() {
        return new Want(owner, generation, version, removalsKnown());
    }

    /** Applies a local write, assigning it the next version. A null value removes the row. */
    void write(String table, String key, @Nullable Bytes value, long nowNanos, ChangeListener changes) {
        version++; // Even a write that fails halfway must not share its version with the next.
        put(new Entry(table, key, version, value), nowNanos, changes);
        prune(nowNanos);
    }

    private long removalsKnown() {
        return Math.max(version, removalsKnown);
    }

    /**
     * Returns whether a range of row updates can be applied. The range must belong to this generation and extend the
     * known version without a gap. It also must not omit any row removal that this replica has yet to see.
     */
    boolean accepts(RowRange range) {
        return range.generation() == generation
                && range.from() <= version
                && range.to() > version
                && (version == 0 || range.horizon() <= removalsKnown());
    }

    /** Applies a range of row updates received from a peer. {@link #accepts} must return true for the range. */
    void apply(RowRange range, long nowNanos, ChangeListener changes) {
        for (Entry entry : range.entries()) {
            if (entry.version() > version) {
                put(entry, nowNanos, changes);
            }
        }
        if (range.from() < range.horizon()) {
            horizon = Math.max(horizon, Math.min(range.horizon(), range.to()));
        }
        // A replica at version 0 is empty, so it cannot contain stale rows even if it missed some removals.
        removalsKnown = Math.min(version == 0 ? Long.MAX_VALUE : removalsKnown(), range.asOf());
        version = range.to();
        asOf = Math.max(asOf, range.asOf());
        prune(nowNanos);
    }

    private void put(Entry entry, long nowNanos, ChangeListener changes) {
        Row before = get(entry.table(), entry.key());
        if (before != null) {
            remove(before);
        }
        if (entry.value() == null) {
            if (tombstones == null) {
                tombstones = new Tombstones(limits);
            }
            tombstones.add(entry.table(), entry.key(), entry.version(), nowNanos);
            if (before != null) {
                changes.changed(before, null);
            }
        } else {
            if (tombstones != null) {
                tombstones.remove(entry.table(), entry.key());
            }
            TableRows keyed = rows.computeIfAbsent(entry.table(), TableRows::new);
            var row = new Row(keyed.table, entry.key(), entry.value(), owner, generation, entry.version());
            insert(keyed, row);
            changes.changed(before, row);
        }
    }

    private void insert(TableRows keyed, Row row) {
        isInserting = true;
        keyed.rows.put(row.key(), row);
        byVersion.add(firstAfter(row.version()), row);
        hash += hash(row);
        bytes += bytes(row);
        isInserting = false;
    }

    private void remove(Row row) {
        TableRows keyed = rows.get(row.table());
        if (keyed != null) {
            keyed.rows.remove(row.key());
            if (keyed.rows.isEmpty()) {
                rows.remove(row.table());
            }
        }
        byVersion.remove(firstAfter(row.version()) - 1);
        hash -= hash(row);
        bytes -= bytes(row);
    }

    /** Derives the list, the hash and the size from the rows by key again, if an insertion has missed them. */
    void repair() {
        if (!isInserting) {
            return;
        }
        byVersion.clear();
        rows.values().forEach(keyed -> byVersion.addAll(keyed.rows.values()));
        byVersion.sort(Comparator.comparingLong(Row::version));
        hash = byVersion.stream().mapToLong(OwnerRows::hash).sum();
        bytes = byVersion.stream().mapToLong(OwnerRows::bytes).sum();
        isInserting = false;
    }

    /** Discards tombstones that exceed the age or count limit. */
    void prune(long nowNanos) {
        if (tombstones == null) {
            return;
        }
        horizon = Math.max(horizon, tombstones.prune(nowNanos));
        if (tombstones.size() == 0) {
            tombstones = null;
        }
    }

    /**
     * Returns as many of the requested row updates as fit in {@code space}. The range starts at version 0 (a full
     * transfer) in two cases: the requester has an older generation, or it needs tombstones that have already been
     * discarded.
     *
     * @param space the space available for the encoded updates, in bytes; at least one update is always included
     * @return the range, or null if the requester is up to date or this replica is itself in the middle of a transfer
     */
    @Nullable
    RowRange range(Want want, int space) {
        boolean known = want.generation() > generation || (want.generation() == generation && want.since() >= version);
        if (known || !isConsistent()) {
            return null;
        }
        boolean fresh = want.generation() < generation || want.removalsKnown() < horizon;
        long from = fresh ? 0 : want.since();
        var entries = new ArrayList<Entry>();
        long to = version;
        int left = space;
        var changes = new VersionOrderIterator(from);
        for (Entry entry = changes.next(); entry != null; entry = changes.next()) {
            left -= TableCodec.entrySize(entry);
            if (left < 0 && !entries.isEmpty()) {
                to = entries.getLast().version();
                break;
            }
            entries.add(entry);
        }
        return new RowRange(owner, generation, from, to, version, horizon, entries);
    }

    /** Iterates over rows and tombstones in version order. */
    private final class VersionOrderIterator {
        private final Iterator<Tombstones.Tombstone> removals;
        private int index;
        private Tombstones.@Nullable Tombstone removal;

        VersionOrderIterator(long from) {
            index = firstAfter(from);
            removals = tombstones == null
                    ? List.<Tombstones.Tombstone>of().iterator()
                    : tombstones.after(from).iterator();
            removal = removals.hasNext() ? removals.next() : null;
        }

        @Nullable
        Entry next() {
            Row row = index < byVersion.size() ? byVersion.get(index) : null;
            Tombstones.Tombstone gone = removal;
            if (gone != null && (row == null || gone.version() < row.version())) {
                removal = removals.hasNext() ? removals.next() : null;
                return new Entry(gone.key().table(), gone.key().key(), gone.version(), null);
            }
            if (row == null) {
                return null;
            }
            index++;
            return new Entry(row.table(), row.key(), row.version(), row.value());
        }
    }

    /** Returns the index in {@link #byVersion} of the first row with a version above {@code wanted}. */
    private int firstAfter(long wanted) {
        int low = 0;
        int high = byVersion.size();
        if (high > 0 && byVersion.getLast().version() <= wanted) {
            return high;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (byVersion.get(middle).version() <= wanted) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static long bytes(Row row) {
        return (long) row.key().length() + row.value().length();
    }

    /**
     * Returns the hash of a row. Row hashes are summed, so their order does not matter. The hash detects accidental
     * divergence but is not collision-resistant.
     */
    private static long hash(Row row) {
        long key = (long) row.table().hashCode() << 32 | row.key().hashCode() & 0xffff_ffffL;
        long content = (long) row.value().hashCode() << 32 ^ row.version();
        return mix(mix(key) ^ content);
    }

    /** Mixes the bits of {@code value} with the SplitMix64 finalizer. */
    static long mix(long value) {
        long z = (value ^ value >>> 30) * 0xbf58_476d_1ce4_e5b9L;
        z = (z ^ z >>> 27) * 0x94d0_49bb_1331_11ebL;
        return z ^ z >>> 31;
    }
}
