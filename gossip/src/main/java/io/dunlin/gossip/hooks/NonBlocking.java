package io.dunlin.gossip.hooks;

/**
 * Marks the listener of an overlay node. It promises that neither the listener, nor the member's table watchers, nor
 * the dependent actions of its tables' futures ever block. They all run on the protocol thread, without a queue.
 */
public interface NonBlocking {
    /** Stands in for the node of a member that has none. */
    NonBlocking NO_NODE = new NonBlocking() {};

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
