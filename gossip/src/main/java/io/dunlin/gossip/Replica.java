package io.dunlin.gossip;

import io.dunlin.gossip.table.OwnerDigest;
import io.dunlin.gossip.table.RowRange;
import io.dunlin.gossip.table.TableMessage.Want;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The local replica of the table rows written by one member (their owner), together with row updates that cannot be
 * applied yet. An update that arrives out of order is buffered until its predecessor arrives. If the owner has
 * restarted or removals were missed, all rows must be transferred again. The new rows are then staged next to the old
 * ones, and swapped in when the transfer is complete. Unchanged rows therefore do not disappear and reappear.
 */
final class Replica {
    /** The maximum number of buffered out-of-order updates. Further updates are dropped and must be fetched. */
    static final int MAX_OUT_OF_ORDER = 64;

    private final TableLimits limits;
    private OwnerRows rows;
    /** The staged rows that will replace {@link #rows}, or null if no full transfer is in progress. */
    private @Nullable OwnerRows next;
    /** The ranges of row updates that arrived out of order, keyed by start version, or null if there are none. */
    private @Nullable TreeMap<Long, RowRange> outOfOrder;

    Replica(OwnerRows rows, TableLimits limits) {
        this.rows = rows;
        this.limits = limits;
    }

    /** Returns the current rows, excluding any that are staged by an incomplete full transfer. */
    OwnerRows rows() {
        return rows;
    }

    OwnerDigest digest() {
        return rows.digest();
    }

    /** Returns a fetch request for the next row updates that this replica is missing. */
    Want want() {
        return next != null ? next.want() : rows.want();
    }

    /** Returns whether this replica is behind the given generation and version, or a full transfer is in progress. */
    boolean isBehind(long generation, long version) {
        return next != null
                || rows.generation() < generation
                || (rows.generation() == generation && rows.version() < version);
    }

    /** Returns the number of stored rows, including those staged by an incomplete full transfer. */
    int size() {
        return rows.size() + (next == null ? 0 : next.size());
    }

    long bytes() {
        return rows.bytes() + (next == null ? 0 : next.bytes());
    }

    /**
     * Starts a full transfer of the owning member's rows. The current rows stay visible until the transfer is complete.
     */
    void refetch() {
        next = new OwnerRows(rows.owner(), rows.generation(), limits);
    }

    /**
     * Returns the row set that accepts the given range of row updates: either the current rows or the staged rows.
     * Returns null if neither accepts it.
     */
    @Nullable
    OwnerRows targetFor(RowRange range) {
        if (rows.accepts(range)) {
            return rows;
        }
        return next != null && next.accepts(range) ? next : null;
    }

    /**
     * Applies a range of row updates received from a peer.
     *
     * @param reset whether the peer sent a full transfer (from version 0) in response to an incremental request
     * @return whether the range contained any new updates
     */
    boolean apply(RowRange range, boolean reset, long nowNanos, OwnerRows.ChangeListener changes) {
        OwnerRows latest = next != null ? next : rows;
        boolean isNewGeneration = range.generation() > latest.generation();
        boolean begins = isNewGeneration || (reset && range.generation() == latest.generation());
        if (range.from() == 0 && begins) {
            next = new OwnerRows(range.owner(), range.generation(), limits);
        }
        OwnerRows targetFor = targetFor(range);
        if (targetFor == null) {
            return replaceIfComplete(nowNanos, changes) || buffer(range);
        }
        targetFor.apply(range, nowNanos, targetFor == rows ? changes : (before, after) -> {});
        if (targetFor == rows) {
            applyBuffered(nowNanos, changes);
        }
        replaceIfComplete(nowNanos, changes);
        return true;
    }

    /**
     * Replaces the current rows with the staged rows if the full transfer is complete. Returns whether the rows were
     * replaced.
     */
    private boolean replaceIfComplete(long nowNanos, OwnerRows.ChangeListener changes) {
        OwnerRows staged = next;
        if (staged == null || !staged.isConsistent()) {
            return false;
        }
        OwnerRows old = rows;
        boolean isNewGeneration = staged.generation() > old.generation();
        if (!isNewGeneration && staged.version() < old.version()) {
            return false;
        }
        rows = staged;
        next = null;
        for (Row row : staged.rows()) {
            Row before = old.get(row.table(), row.key());
            if (!row.equals(before)) {
                changes.changed(before, row);
            }
        }
        for (Row row : old.rows()) {
            if (staged.get(row.table(), row.key()) == null) {
                changes.changed(row, null);
            }
        }
        if (isNewGeneration) {
            outOfOrder = null;
        }
        applyBuffered(nowNanos, changes);
        return true;
    }

    private boolean buffer(RowRange range) {
        boolean isAhead = range.generation() == rows.generation() && range.from() > rows.version();
        if (!isAhead || range.to() < range.asOf()) {
            return false;
        }
        if (outOfOrder == null) {
            outOfOrder = new TreeMap<>();
        }
        RowRange known = outOfOrder.get(range.from());
        if (known == null ? outOfOrder.size() == MAX_OUT_OF_ORDER : known.to() >= range.to()) {
            return false;
        }
        outOfOrder.put(range.from(), range);
        return true;
    }

    private void applyBuffered(long nowNanos, OwnerRows.ChangeListener changes) {
        while (outOfOrder != null && outOfOrder.firstKey() <= rows.version()) {
            RowRange first = outOfOrder.pollFirstEntry().getValue();
            if (rows.accepts(first)) {
                rows.apply(first, nowNanos, changes);
            }
            if (outOfOrder.isEmpty()) {
                outOfOrder = null;
            }
        }
    }

    /** Recovers from an interrupted update. What was staged or buffered is fetched again. */
    void repair() {
        next = null;
        outOfOrder = null;
        rows.repair();
    }

    void prune(long nowNanos) {
        rows.prune(nowNanos);
    }
}
