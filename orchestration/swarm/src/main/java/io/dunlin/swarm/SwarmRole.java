package io.dunlin.swarm;

/** The role of a node in its swarm. */
public enum SwarmRole {
    /** A node that joins networks and runs tasks, but does not manage the swarm. */
    WORKER,

    /**
     * A node that also maintains the cluster state through Raft. Use three or five in production: a majority must be
     * available.
     */
    MANAGER
}
