package io.dunlin.node.state.peers;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.RowChange.Added;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.gossip.RowChange.Removed;
import io.dunlin.gossip.RowChange.Updated;

/** Consumes the rows that other nodes announce in one or more gossip tables. Called under the node's lock. */
public interface RowConsumer {
    /** Returns the local node's name. Gossip table rows written by the local node are ignored. */
    String self();

    /** Handles a gossip table row that was added or updated. */
    void put(Row row);

    /**
     * Handles a gossip table row that was removed.
     *
     * @param hasFailed whether the row was removed because the node that wrote it has failed. The row may still be
     *     valid, so it is retained until {@link #discardRetained} is called
     */
    void remove(Row row, boolean hasFailed);

    /** Discards the rows of a gossip table that were retained after the given node failed. */
    void discardRetained(String table, String owner);

    default void apply(ClusterMember.Update update) {
        switch (update) {
            case ClusterMember.Update.Changed(var change) -> apply(change);
            case ClusterMember.Update.OwnerExpired(var table, var owner) -> discardRetained(table, owner);
        }
    }

    /** Dispatches a change in a gossip table to {@link #put} or {@link #remove}. */
    default void apply(RowChange change) {
        if (change.row().owner().equals(self())) {
            return;
        }
        switch (change) {
            case Added(var row) -> put(row);
            case Updated updated -> put(updated.row());
            case Removed(var row, var cause) -> remove(row, cause == Cause.OWNER_FAILED);
        }
    }
}
