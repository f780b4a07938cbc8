package io.dunlin.gossip;

import io.dunlin.gossip.wire.Bytes;
import java.util.Comparator;

/**
 * An immutable table row, which the member that wrote it replicates to all other members.
 *
 * @param owner the name of the member that wrote the row; only that member may change it
 * @param generation a number that increases each time the owner restarts: its start time in milliseconds since 1970 by
 *     its own clock, or a greater value if the owner has already used that one
 * @param version the sequence number of the row's last update among all of the owner's row updates in this generation
 */
public record Row(String table, String key, Bytes value, String owner, long generation, long version) {
    /**
     * Orders rows by key. Rows with equal keys are ordered by the start time (generation) of the member that wrote
     * them, earliest first. The order is the same on every member.
     */
    static final Comparator<Row> ORDER =
            Comparator.comparing(Row::key).thenComparingLong(Row::generation).thenComparing(Row::owner);

    /** Returns a sentinel row that sorts before all rows with the given key in {@link #ORDER}. */
    static Row before(String table, String key) {
        return new Row(table, key, Bytes.EMPTY, "", -1, 0);
    }

    /** Returns a sentinel row that sorts after all rows with the given key in {@link #ORDER}. */
    static Row after(String table, String key) {
        return new Row(table, key, Bytes.EMPTY, "", Long.MAX_VALUE, 0);
    }
}
