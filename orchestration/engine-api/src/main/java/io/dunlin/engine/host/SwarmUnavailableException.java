package io.dunlin.engine.host;

import java.io.IOException;

/**
 * Thrown if the node's place in a swarm does not allow a request. The client gets status 503 with the message. Tools
 * match Docker's messages, so these are the same.
 */
public final class SwarmUnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    private SwarmUnavailableException(String message) {
        super(message);
    }

    /** The request needs a manager, and the node is in no swarm. */
    public static SwarmUnavailableException noSwarm() {
        return new SwarmUnavailableException("This node is not a swarm manager. Use \"docker swarm init\" or"
                + " \"docker swarm join\" to connect this node to swarm and try again.");
    }

    /** The request needs a manager, and the node is a worker. */
    public static SwarmUnavailableException worker() {
        return new SwarmUnavailableException("This node is not a swarm manager. Worker nodes can't be used to view or"
                + " modify cluster state. Please run this command on a manager node or promote the current node to a"
                + " manager.");
    }

    /** The node is part of a swarm, but is not running. */
    public static SwarmUnavailableException restarting() {
        return new SwarmUnavailableException("the node is starting or restarting: try again in a moment."
                + " If this lasts, \"overlay-node status\" says what it is waiting for");
    }

    /** The request would create or join a swarm, and the node is already in one. */
    public static SwarmUnavailableException alreadyMember() {
        return new SwarmUnavailableException("This node is already part of a swarm. Use \"docker swarm leave\" to leave"
                + " this swarm and join another one.");
    }

    /** The request would leave a swarm, and the node is in none. */
    public static SwarmUnavailableException notMember() {
        return new SwarmUnavailableException("This node is not part of a swarm");
    }
}
