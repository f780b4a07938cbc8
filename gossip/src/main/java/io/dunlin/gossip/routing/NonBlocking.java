package io.dunlin.gossip.routing;

/**
 * Marks the listener of an overlay node. It promises that neither the listener, nor the member's table watchers, nor
 * the dependent actions of its tables' futures ever block. They all run on the protocol thread, without a queue.
 */
public interface NonBlocking {
    /**
     * Returns whether the watchers have passed on changes that the node has not applied yet. Until it has, the member
     * does not confirm to a peer that both have the same rows.
     */
    default boolean hasBacklog() {
        return false;
    }
}
