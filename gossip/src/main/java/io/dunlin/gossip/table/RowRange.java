package io.dunlin.gossip.table;

import java.util.List;

/**
 * The row updates written by one member, with versions greater than {@code from} and at most {@code to}. Updates that
 * had been overwritten by version {@code asOf} are omitted, so there is at most one entry per row. A replica at version
 * {@code from} catches up to {@code asOf} by applying consecutive ranges.
 *
 * @param owner the name of the member that wrote the rows
 * @param generation the owner's generation, which increases with each restart
 * @param asOf the version of the sender's replica when it created this range; at least {@code to}
 * @param horizon the version up to which the sender has discarded tombstones; removals at or below this version may be
 *     missing from the range
 * @param entries the row updates, in version order
 */
public record RowRange(
        String owner, long generation, long from, long to, long asOf, long horizon, List<Entry> entries) {

    public RowRange {
        entries = List.copyOf(entries);
    }
}
