package io.dunlin.gossip;

/** A change to a row of a table. */
public sealed interface RowChange {
    /** Returns the row after the change, or its last state if it was removed. */
    Row row();

    /** A row that is new in the local view, or is visible again because the same run of its owner has returned. */
    record Added(Row row) implements RowChange {}

    /**
     * An update of an existing row. The owning member either changed the value, or rewrote the row in a new generation
     * (typically after a restart). {@code before} and {@code row} have the same key and owner.
     */
    record Updated(Row before, Row row) implements RowChange {}

    /** A row that is no longer in the local view. {@code row} is its last state. */
    record Removed(Row row, Cause cause) implements RowChange {}

    /** The reason why a row was removed from the local view of the table. */
    enum Cause {
        /** The member that owns the row removed it, or restarted and did not write it again. */
        REMOVED,
        /**
         * The member that owns the row was declared dead, or is known to have restarted. If it was only partitioned, its
         * rows reappear when it rejoins.
         */
        OWNER_FAILED,
        /** The member that owns the row left the cluster gracefully. */
        OWNER_LEFT
    }
}
