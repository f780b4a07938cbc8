package io.dunlin.node.state.records;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.vxlan.wire.Vni;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds and parses the gossip table keys of endpoints and services. A key consists of the VNI, a slash, and a name
 * without slashes, so the keys of one network sort together.
 */
public final class RowKey {
    private static final char SLASH = '/';
    private static final int MAX_VNI_DIGITS = 8;

    private RowKey() {}

    public static String of(Vni vni, String name) {
        return prefix(vni) + name;
    }

    /** Returns the name part of a key, or the whole key if it has no slash. */
    public static String name(String key) {
        return key.substring(key.indexOf(SLASH) + 1);
    }

    /** Returns the network of a key, or empty if it does not begin with a VNI. */
    public static Optional<Vni> vni(String key) {
        int end = key.indexOf(SLASH);
        if (end < 1 || end > MAX_VNI_DIGITS || !key.chars().limit(end).allMatch(c -> c >= '0' && c <= '9')) {
            return Optional.empty();
        }
        int value = Integer.parseInt(key, 0, end, 10);
        return value >= 1 && value <= Vni.MAX ? Optional.of(new Vni(value)) : Optional.empty();
    }

    /** Returns the lowest key of a network. */
    public static String first(Vni vni) {
        return prefix(vni);
    }

    /** Returns the lowest key above those of a network. */
    public static String end(Vni vni) {
        return vni.toString() + (char) (SLASH + 1);
    }

    public static boolean isOf(Vni vni, String key) {
        return key.startsWith(prefix(vni));
    }

    /** Returns the rows of a gossip table that belong to a network. */
    public static SortedSet<Row> ofNetwork(SortedSet<Row> table, Vni vni) {
        return table.subSet(before(first(vni)), before(end(vni)));
    }

    /** Returns the rows with a key, beginning with that of the longest-running node. */
    public static SortedSet<Row> withKey(SortedSet<Row> table, String key) {
        return table.subSet(before(key), before(key + '\0'));
    }

    /** Returns the value of one node's row, or null if there is none. */
    public static @Nullable Bytes valueOf(SortedSet<Row> table, String key, String owner) {
        return withKey(table, key).stream()
                .filter(row -> row.owner().equals(owner))
                .findFirst()
                .map(Row::value)
                .orElse(null);
    }

    /** Returns a bound for range queries, which sorts before all rows with the given key. */
    public static Row before(String key) {
        return new Row("", key, Bytes.EMPTY, "", -1, 0);
    }

    private static String prefix(Vni vni) {
        return vni.toString() + SLASH;
    }
}
