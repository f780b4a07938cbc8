package io.dunlin.gossip;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.RowChange.Added;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.gossip.RowChange.Removed;
import io.dunlin.gossip.RowChange.Updated;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * The visible rows of one table, that is, the rows written by live members. Modified on the protocol thread; readable
 * from any thread.
 *
 * <p>The rows are stored in a persistent (immutable) tree. An update copies only the tree nodes from the root to the
 * row (17 nodes for 100,000 rows), and earlier snapshots are unaffected.
 */
final class TableView {
    private final String name;
    private final List<TableWatcher> watchers = new CopyOnWriteArrayList<>();
    private volatile TreePSet<Row> rows = TreePSet.empty(Row.ORDER);

    TableView(String name) {
        this.name = name;
    }

    /** Returns an immutable snapshot of the rows. */
    SortedSet<Row> rows() {
        return rows;
    }

    SortedSet<Row> rows(String key) {
        return rows.subSet(Row.before(name, key), Row.after(name, key));
    }

    /** Changes a row. If there is no memory to tell a watcher, the row stays as it was, so that a later call can repeat the change. */
    void change(@Nullable Row before, @Nullable Row after, Cause cause) {
        TreePSet<Row> unchanged = rows;
        var changed = before == null ? rows : rows.minus(before);
        rows = after == null ? changed : changed.plus(after);
        if (watchers.isEmpty()) {
            return;
        }
        try {
            if (after != null) {
                dispatch(before == null ? new Added(after) : new Updated(before, after));
            } else if (before != null) {
                dispatch(new Removed(before, cause));
            }
        } catch (Error e) {
            if (Supervisor.isOutOfMemory(e)) {
                rows = unchanged;
            }
            throw e;
        }
    }

    private void dispatch(RowChange change) {
        watchers.forEach(watcher -> watcher.changed(change));
    }

    /** Calls {@link TableWatcher#forgot} on every watcher. */
    void forgot(String owner) {
        watchers.forEach(watcher -> watcher.forgot(owner));
    }

    /** Reports all existing rows to {@code watcher}, and registers it for later changes. */
    void add(TableWatcher watcher) {
        rows.forEach(row -> watcher.changed(new Added(row)));
        watchers.add(watcher);
    }

    void remove(TableWatcher watcher) {
        watchers.remove(watcher);
    }
}
