package io.dunlin.gossip;

import io.dunlin.gossip.RowChange.Added;
import io.dunlin.gossip.RowChange.Removed;
import io.dunlin.gossip.RowChange.Updated;
import io.dunlin.gossip.callbacks.Callback;
import io.dunlin.gossip.callbacks.Callbacks;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Forwards a table's changes from the protocol thread to the application's watcher, until it is closed. */
final class WatcherDispatcher implements TableWatcher {
    private final TableWatcher watcher;
    private final Callbacks callbacks;
    private volatile boolean isClosed;

    WatcherDispatcher(TableWatcher watcher, Callbacks callbacks) {
        this.watcher = watcher;
        this.callbacks = callbacks;
    }

    @Override
    public void changed(RowChange change) {
        callbacks.dispatch(new Changed(this, change));
    }

    @Override
    public void forgot(String owner) {
        callbacks.dispatch(new Forgot(this, owner));
    }

    /** Suppresses all calls that have not begun. Thread-safe. */
    void close() {
        isClosed = true;
    }

    private record Changed(WatcherDispatcher to, RowChange change) implements Callback.Change {
        @Override
        public void run() {
            if (!to.isClosed) {
                to.watcher.changed(change);
            }
        }

        /** Counts only the old value. The new one is in the table, or is the old value of a later change. */
        @Override
        public int retainedBytes() {
            Row before = before();
            return before == null ? 0 : before.key().length() + before.value().length();
        }

        @Override
        public Object subject() {
            return List.of(to, change.row().key(), change.row().owner());
        }

        @Override
        public Callback.@Nullable Change after(Callback.Change earlier) {
            Row known = ((Changed) earlier).before();
            if (change instanceof Removed removed) {
                return known == null ? null : new Changed(to, new Removed(known, removed.cause()));
            }
            Row row = change.row();
            return row.equals(known) ? null : new Changed(to, known == null ? new Added(row) : new Updated(known, row));
        }

        private @Nullable Row before() {
            return switch (change) {
                case Added _ -> null;
                case Updated updated -> updated.before();
                case Removed removed -> removed.row();
            };
        }
    }

    private record Forgot(WatcherDispatcher to, String owner) implements Callback {
        @Override
        public void run() {
            if (!to.isClosed) {
                to.watcher.forgot(owner);
            }
        }

        @Override
        public int retainedBytes() {
            return owner.length();
        }
    }
}
