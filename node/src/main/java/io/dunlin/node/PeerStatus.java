package io.dunlin.node;

/**
 * A snapshot of another node, as seen by this node.
 *
 * @param name the node's name
 * @param state the node's state according to the gossip failure detector
 * @param path the node's data-path address and its reachability
 * @param endpoints the number of its endpoints in networks that this node is attached to
 */
public record PeerStatus(String name, State state, PeerPath path, int endpoints) {
    /** The state of a node according to the gossip failure detector. */
    public enum State {
        /** The node is considered alive. */
        ALIVE,
        /** The node has not responded for a while, and is being probed through other members. */
        SUSPECT,
        /** The node has been declared dead. Its endpoints are retained, because the failure may affect only gossip. */
        FAILED
    }
}
