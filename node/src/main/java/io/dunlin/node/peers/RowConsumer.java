package io.dunlin.node.peers;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.RowChange.Added;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.gossip.RowChange.Removed;
import io.dunlin.gossip.RowChange.Updated;

/** Consumes the rows that other nodes announce in one or more gossip tables. Called under the node's lock. */
public interface RowConsumer {
    /** Returns this node's name; its own rows are ignored. */
    String self();

    /** Handles an added or updated row. */
    void put(Row row);

    /**
     * Handles a removed row.
     *
     * @param hasFailed whether the row was removed because its owner failed. It may still be valid, and is retained
     *     until {@link #discardRetained} is called
     */
    void remove(Row row, boolean hasFailed);

    /** Discards the rows of a table that have been retained since their owner failed. */
    void discardRetained(String table, String owner);

    /** Applies a change of a table. */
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
