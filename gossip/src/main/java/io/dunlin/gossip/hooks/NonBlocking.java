package io.dunlin.gossip.hooks;

import java.util.Optional;

/**
 * Marks the listener of an overlay node. It promises that neither the listener, nor the member's table watchers, nor
 * the dependent actions of its tables' futures ever block. They all run on the protocol thread, without a queue.
 */
public interface NonBlocking {
    /** Stands in for the node of a member that has none. */
    NonBlocking NO_NODE = new NonBlocking() {};

    /** A row of the member's own. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record FirstRow(String table, String key, byte[] value) {}

    /**
     * Returns the row that the member writes before any peer can see its generation. An empty generation would remove all rows
     * of the member's previous run, instead of replacing this one. Called on the thread that starts the member.
     */
    default Optional<FirstRow> firstRow(long generation) {
        return Optional.empty();
    }

    /**
     * Returns whether the watchers take a peer for restarted only when the generation of its rows changes. The rows of a peer
     * that restarts before it is declared dead then stay until the new ones replace them, so that it never seems to fail.
     */
    default boolean tellsRunsByGeneration() {
        return false;
    }

    /**
     * Returns whether the watchers have passed on changes that the node has not applied yet. Until it has, the member
     * does not confirm to a peer that both have the same rows.
     */
    default boolean hasBacklog() {
        return false;
    }

    /** Called each time that a new member is ignored, because the member table has reached its limit. */
    default void memberRefused(int maxMembers) {}

    /** Called each time that rows of this or another member are not stored, because of one of these limits. */
    default void rowsRefused(int maxRowsPerOwner, int maxRows, long maxBytes) {}
}
