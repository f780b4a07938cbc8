package io.dunlin.gossip;

import io.dunlin.gossip.wire.Bytes;
import java.util.Comparator;

/**
 * An immutable row of a replicated table. The member that writes a row replicates it to all other members.
 *
 * @param owner the name of the member that wrote the row; only that member may change it
 * @param generation a number that increases each time the owner restarts. It is normally the owner's start time by its
 *     own clock, in milliseconds since 1970. If the owner has already used that value, a greater one is chosen
 * @param version the sequence number of the row's last update. One sequence covers all of the owner's rows in this
 *     generation
 */
public record Row(String table, String key, Bytes value, String owner, long generation, long version) {
    /**
     * Orders rows by key. Rows with equal keys are ordered by their writer's start time (generation), earliest first.
     * The order is the same on every member.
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
