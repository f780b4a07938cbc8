package io.dunlin.gossip;

/** Receives the changes to a table. */
@FunctionalInterface
public interface TableWatcher {
    /**
     * Called for each change, on the thread of the member's {@link GossipListener}, whose rules apply. It may block,
     * which delays the listener and the other watchers.
     */
    void changed(RowChange change);

    /**
     * Called when the removal of a failed member's rows becomes final. The rows were already reported as
     * {@link RowChange.Removed} when the member failed. Any rows that have not been added back by the time of this call
     * will not reappear.
     *
     * <p>The removal becomes final when the member has rejoined and all its current rows have been reported, when it
     * has left, or when it has been absent for too long. This callback is useful for watchers that keep using a
     * member's rows after it fails. Called on the same thread as {@link #changed}, in event order.
     */
    default void forgot(String owner) {}
}
