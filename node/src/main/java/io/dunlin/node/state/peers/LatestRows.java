package io.dunlin.node.state.peers;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.node.state.peers.ClusterMember.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;

/**
 * The latest version of each gossiped row, from which derived state is rebuilt. Unlike the gossip tables, it includes the
 * rows that are retained for failed members. Immutable, so a batch is recorded either completely or not at all.
 */
public final class LatestRows {
    public static final LatestRows EMPTY = new LatestRows(TreePMap.empty());

    private final TreePMap<Id, Latest> rows;

    private record Id(String table, String owner, String key) implements Comparable<Id> {
        static Id of(Row row) {
            return new Id(row.table(), row.owner(), row.key());
        }

        @Override
        public int compareTo(Id other) {
            int order = table.compareTo(other.table);
            order = order != 0 ? order : owner.compareTo(other.owner);
            return order != 0 ? order : key.compareTo(other.key);
        }
    }

    private record Latest(Row row, boolean isRetained) {}

    private LatestRows(TreePMap<Id, Latest> rows) {
        this.rows = rows;
    }

    /** Returns the rows after a batch of updates. */
    public LatestRows with(List<Update> batch) {
        TreePMap<Id, Latest> after = rows;
        for (Update update : batch) {
            after = switch (update) {
                case Update.Changed(RowChange.Removed(Row row, Cause cause)) ->
                    cause == Cause.OWNER_FAILED ? retain(after, Id.of(row)) : after.minus(Id.of(row));
                case Update.Changed(RowChange change) ->
                    after.plus(Id.of(change.row()), new Latest(change.row(), false));
                case Update.OwnerExpired(String table, String owner) -> discardRetained(after, table, owner);
            };
        }
        return new LatestRows(after);
    }

    private static TreePMap<Id, Latest> retain(TreePMap<Id, Latest> rows, Id id) {
        Latest known = rows.get(id);
        return known == null ? rows : rows.plus(id, new Latest(known.row(), true));
    }

    private static TreePMap<Id, Latest> discardRetained(TreePMap<Id, Latest> rows, String table, String owner) {
        Map<Id, Latest> owned = rows.subMap(new Id(table, owner, ""), new Id(table, owner + '\0', ""));
        return rows.minusAll(owned.entrySet().stream()
                .filter(each -> each.getValue().isRetained())
                .map(Map.Entry::getKey)
                .toList());
    }

    /** Returns a batch that leads from no rows to these. */
    public List<Update> replay() {
        var batch = new ArrayList<Update>(rows.size());
        for (Latest latest : rows.values()) {
            batch.add(new Update.Changed(new RowChange.Added(latest.row())));
            if (latest.isRetained()) {
                batch.add(new Update.Changed(new RowChange.Removed(latest.row(), Cause.OWNER_FAILED)));
            }
        }
        return batch;
    }
}
