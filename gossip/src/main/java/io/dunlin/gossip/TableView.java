package io.dunlin.gossip;

import io.dunlin.gossip.RowChange.Added;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.gossip.RowChange.Removed;
import io.dunlin.gossip.RowChange.Updated;
import io.dunlin.gossip.log.PrintableLog;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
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
    private static final PrintableLog LOG = PrintableLog.of(TableView.class);

    private final String name;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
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

    void change(@Nullable Row before, @Nullable Row after, Cause cause) {
        var changed = before == null ? rows : rows.minus(before);
        rows = after == null ? changed : changed.plus(after);
        if (watches.isEmpty()) {
            return;
        }
        if (after == null) {
            if (before != null) {
                dispatch(new Removed(before, cause));
            }
        } else {
            dispatch(before == null ? new Added(after) : new Updated(before, after));
        }
    }

    private void dispatch(RowChange change) {
        for (Watch watch : watches) {
            dispatch(watch, change);
        }
    }

    private static void dispatch(Watch watch, RowChange change) {
        watch.dispatch(change, watcher -> watcher.changed(change));
    }

    /** Calls {@link TableWatcher#forgot} on every watcher. */
    void forgot(String owner) {
        for (Watch watch : watches) {
            watch.dispatch(owner, watcher -> watcher.forgot(owner));
        }
    }

    /** Reports all existing rows to {@code watch}, and registers it for later changes. */
    void add(Watch watch) {
        rows.forEach(row -> dispatch(watch, new Added(row)));
        watches.add(watch);
    }

    void remove(Watch watch) {
        watches.remove(watch);
    }

    /** A registered watcher, which receives notifications until it is closed. */
    static final class Watch {
        private final TableWatcher watcher;
        private volatile boolean closed;

        Watch(TableWatcher watcher) {
            this.watcher = watcher;
        }

        void close() {
            closed = true;
        }

        @SuppressWarnings("CatchingUnchecked") // a failing watcher must not keep the others from being notified
        private void dispatch(Object what, Consumer<TableWatcher> callback) {
            if (closed) {
                return;
            }
            try {
                callback.accept(watcher);
            } catch (RuntimeException e) {
                LOG.warn("a table watcher failed while handling {}", what, e);
            }
        }
    }
}
