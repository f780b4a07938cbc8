package io.dunlin.gossip;

/** A change to a row of a table. */
public sealed interface RowChange {
    /** Returns the row after the change, or its last state if it was removed. */
    Row row();

    record Added(Row row) implements RowChange {}

    /**
     * The owner changed the row's value, or rewrote the row in a new generation. {@code before} and {@code row} have
     * the same key and owner.
     */
    record Updated(Row before, Row row) implements RowChange {}

    record Removed(Row row, Cause cause) implements RowChange {}

    /** The reason why a row stopped being visible. */
    enum Cause {
        /** The owner removed the row, or restarted without it. */
        REMOVED,
        /** The owner failed. If it was only partitioned, its rows reappear when it returns. */
        OWNER_FAILED,
        /** The owner left the cluster. */
        OWNER_LEFT
    }
}
