package io.dunlin.node.managers;

/** Tells the swarm's components that a node has joined the gossip cluster, has left it or has failed. */
@FunctionalInterface
public interface PeerListener {
    /** Called after the node has applied the change. Must not block. */
    void onPeersChanged();
}
