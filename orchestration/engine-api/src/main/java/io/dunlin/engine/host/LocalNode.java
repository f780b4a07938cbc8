package io.dunlin.engine.host;

import java.util.Map;

/**
 * A node's place in its swarm, as far as the node knows it without asking the managers.
 *
 * @param id the node's ID, or an empty string if it is in no swarm
 * @param address the IP address at which other nodes reach this one, or an empty string
 * @param managers the address of each manager as {@code HOST:PORT}, by node ID
 * @param error why the node cannot reach the managers, or an empty string
 */
public record LocalNode(
        State state, String id, String address, boolean isManager, Map<String, String> managers, String error) {
    /** A node that is not part of a swarm. */
    public static final LocalNode INACTIVE = new LocalNode(State.INACTIVE, "", "", false, Map.of(), "");

    /** The values of Docker's {@code LocalNodeState}. */
    public enum State {
        /** The node is not part of a swarm. */
        INACTIVE,
        /** The node is part of a swarm, and is starting or restarting. */
        PENDING,
        /** The node is running in a swarm. */
        ACTIVE
    }

    public LocalNode {
        managers = Map.copyOf(managers);
    }
}
