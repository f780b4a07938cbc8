package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.Vni;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One node's view in {@link SimulatedAddresses}: its own rows, the other nodes' rows, and which nodes are alive. */
final class SimulatedTables {
    private static final Comparator<Row> ORDER =
            Comparator.comparing(Row::key).thenComparingLong(Row::generation).thenComparing(Row::owner);

    private static final Set<String> WATCHED = Set.of(EndpointRecord.TABLE, ServiceRecord.TABLE, RetainedRecord.TABLE);

    private final String name;
    private final Map<String, Snapshot> known = new HashMap<>();
    private final Set<String> alive = new HashSet<>();
    private final Consumer<RowChange.Removed> removals;
    private Snapshot own;
    private Collection<Row> networks = List.of();

    /** All rows of a node. */
    record Snapshot(long generation, long version, Map<String, Row> rows) {
        private boolean isNewerThan(@Nullable Snapshot other) {
            return other == null
                    || generation > other.generation
                    || generation == other.generation && version > other.version;
        }
    }

    SimulatedTables(String name, long generation, Consumer<RowChange.Removed> removals) {
        this.name = name;
        this.removals = removals;
        this.own = new Snapshot(generation, 0, Map.of());
    }

    // ---- rows

    /** Returns the node's own rows, to be gossiped to the others. */
    Snapshot own() {
        return own;
    }

    void put(String table, String key, Bytes value) {
        var rows = new HashMap<>(own.rows());
        rows.put(table + " " + key, new Row(table, key, value, name, own.generation(), own.version() + 1));
        own = new Snapshot(own.generation(), own.version() + 1, Map.copyOf(rows));
    }

    void remove(String table, String key) {
        var rows = new HashMap<>(own.rows());
        rows.remove(table + " " + key);
        own = new Snapshot(own.generation(), own.version() + 1, Map.copyOf(rows));
    }

    /** Stores a node's rows unless newer ones are already known. */
    void learn(String owner, Snapshot snapshot) {
        if (owner.equals(name) ? snapshot.equals(own) : snapshot.isNewerThan(known.get(owner))) {
            Snapshot before = known.put(owner, snapshot);
            networks = rows(NetworkRecord.TABLE);
            if (before != null && (owner.equals(name) || alive.contains(owner))) {
                reportRemovals(before, snapshot.rows().keySet(), RowChange.Cause.REMOVED);
            }
        }
    }

    private void reportRemovals(Snapshot before, Set<String> remaining, RowChange.Cause cause) {
        new TreeMap<>(before.rows()).forEach((key, row) -> {
            if (WATCHED.contains(row.table()) && !remaining.contains(key)) {
                removals.accept(new RowChange.Removed(row, cause));
            }
        });
    }

    Collection<Row> rows(String table, String key) {
        var rows = new TreeSet<>(ORDER);
        known.forEach((owner, snapshot) -> {
            Row row = snapshot.rows().get(table + " " + key);
            if (row != null && (owner.equals(name) || alive.contains(owner))) {
                rows.add(row);
            }
        });
        return rows;
    }

    Map<String, Snapshot> known() {
        return Map.copyOf(known);
    }

    Collection<Row> networks() {
        return networks;
    }

    SortedSet<Row> endpoints(Vni vni) {
        return ofNetwork(EndpointRecord.TABLE, vni);
    }

    SortedSet<Row> services(Vni vni) {
        return ofNetwork(ServiceRecord.TABLE, vni);
    }

    private SortedSet<Row> ofNetwork(String table, Vni vni) {
        var rows = new TreeSet<>(ORDER);
        rows(table).stream().filter(row -> row.key().startsWith(vni + "/")).forEach(rows::add);
        return rows;
    }

    private SortedSet<Row> rows(String table) {
        var rows = new TreeSet<>(ORDER);
        known.forEach((owner, snapshot) -> {
            if (owner.equals(name) || alive.contains(owner)) {
                snapshot.rows().values().stream()
                        .filter(row -> row.table().equals(table))
                        .forEach(rows::add);
            }
        });
        return rows;
    }

    // ---- nodes

    void joined(String other) {
        alive.add(other);
        networks = rows(NetworkRecord.TABLE);
    }

    void gone(String other, RowChange.Cause cause) {
        Snapshot last = known.get(other);
        if (alive.remove(other) && last != null) {
            reportRemovals(last, Set.of(), cause);
        }
        networks = rows(NetworkRecord.TABLE);
    }

    boolean isAlive(String node) {
        return alive.contains(node) && known.containsKey(node);
    }

    int others() {
        return alive.size();
    }
}
