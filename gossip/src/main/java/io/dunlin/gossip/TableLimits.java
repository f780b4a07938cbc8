package io.dunlin.gossip;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * The limits on the table data that a member stores. All members should use the same limits: a member that has lower
 * limits than the writer may reject rows, which is counted in {@link TableStats#refused()}. The maximum size of a row is
 * fixed, so that every member can read what any member writes (see {@link Table#put}). The limits are also capped by
 * the heap size: one row per KiB of heap, and a quarter of the heap for keys and values.
 *
 * @param rowsPerOwner the maximum number of rows per member, across all tables
 * @param rows the maximum total number of rows across all members
 * @param bytes the maximum total size of all keys and values, in bytes. Each row takes about 200 additional bytes of
 *     memory
 * @param removals the maximum number of tombstones (deletion markers) per row owner. A member that missed more
 *     removals, or was disconnected for longer than {@code tombstoneRetention}, fetches all of that owner's rows again. A
 *     larger value costs memory; a smaller one costs traffic after a partition
 * @param tombstoneRetention how long tombstones are kept; should exceed the propagation time of an update, which is seconds
 * @param absentRetention how long the rows of a failed member are kept in case it returns; should exceed the longest
 *     partition that must heal without fetching them again
 */
public record TableLimits(
        int rowsPerOwner, int rows, long bytes, int removals, Duration tombstoneRetention, Duration absentRetention) {
    /**
     * The default limits: 250,000 rows per member, one million rows and 256 MiB in total, 4,096 tombstones kept for 10
     * minutes, and the rows of failed members kept for one hour.
     */
    public static final TableLimits DEFAULT =
            new TableLimits(250_000, 1_000_000, 256L << 20, 4096, Duration.ofMinutes(10), Duration.ofHours(1));

    private static final int HEAP_PER_ROW = 1024;
    private static final int HEAP_DIVISOR = 4;

    public TableLimits {
        requireNonNull(tombstoneRetention, "tombstoneRetention");
        requireNonNull(absentRetention, "absentRetention");
        if (rowsPerOwner < 1 || rows < rowsPerOwner || bytes < 1 || removals < 0) {
            throw new IllegalArgumentException("invalid table limits: rowsPerOwner " + rowsPerOwner + ", rows " + rows
                    + ", bytes " + bytes + ", removals " + removals
                    + "; expected rowsPerOwner >= 1, rows >= rowsPerOwner, bytes >= 1 and removals >= 0");
        }
    }

    /** Returns these limits capped to what fits in a heap of {@code maxHeap} bytes. */
    TableLimits within(long maxHeap) {
        int maxRows = Math.clamp(maxHeap / HEAP_PER_ROW, 1, rows);
        return new TableLimits(
                Math.min(rowsPerOwner, maxRows),
                maxRows,
                Math.clamp(maxHeap / HEAP_DIVISOR, 1, bytes),
                removals,
                tombstoneRetention,
                absentRetention);
    }
}
