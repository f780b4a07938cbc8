package io.dunlin.gossip;

import io.dunlin.gossip.transport.Clock;

/** Receives the changes to a table. */
@FunctionalInterface
public interface TableWatcher {
    /**
     * Called for each change, on the protocol thread ({@link Clock}). Must not block; hand longer work to another
     * thread.
     */
    void changed(RowChange change);

    /**
     * Called when no more of a failed member's rows, each reported earlier as {@link RowChange.Removed}, will reappear.
     * Either the member has returned and all its current rows have been reported again, or it has left or has been
     * absent for too long. This is useful for watchers that keep using a member's rows after it fails. Called on the
     * same thread as {@link #changed}, in event order.
     */
    default void forgot(String owner) {}
}
