package io.dunlin.gossip.table;

import java.util.List;

/**
 * The changes of one owner with versions above {@code from} and up to {@code to} that were still current at version
 * {@code asOf}. There is one entry for each row whose latest change is in that range. A member at version {@code from}
 * reaches {@code asOf} by applying all ranges in between.
 *
 * @param owner the name of the member that owns the rows
 * @param generation the owner's generation, which increases with each restart
 * @param asOf the version of the sender's replica when it created this range; at least {@code to}
 * @param horizon the version up to which the sender has discarded tombstones; removals at or below it may be missing
 *     from the range
 * @param entries the changes, in version order
 */
public record RowRange(
        String owner, long generation, long from, long to, long asOf, long horizon, List<Entry> entries) {

    public RowRange {
        entries = List.copyOf(entries);
    }
}
