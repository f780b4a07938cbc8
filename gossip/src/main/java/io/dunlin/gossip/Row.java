package io.dunlin.gossip;

import io.dunlin.gossip.wire.Bytes;
import java.util.Comparator;

/**
 * An immutable table row, which its owner replicates to all other members.
 *
 * @param owner the name of the member that wrote the row; only that member may change it
 * @param generation identifies one run of the owner: its start time in milliseconds since 1970 by its own clock, or a
 *     greater value if it has used that one before
 * @param version the sequence number of the row's last change among all of the owner's changes in this generation
 */
public record Row(String table, String key, Bytes value, String owner, long generation, long version) {
    /** Orders rows by key, and rows with equal keys by oldest owner first. The order is the same on every member. */
    static final Comparator<Row> ORDER =
            Comparator.comparing(Row::key).thenComparingLong(Row::generation).thenComparing(Row::owner);

    /** Returns a sentinel that sorts before all rows with the key in {@link #ORDER}. */
    static Row before(String table, String key) {
        return new Row(table, key, Bytes.EMPTY, "", -1, 0);
    }

    /** Returns a sentinel that sorts after all rows with the key in {@link #ORDER}. */
    static Row after(String table, String key) {
        return new Row(table, key, Bytes.EMPTY, "", Long.MAX_VALUE, 0);
    }
}
