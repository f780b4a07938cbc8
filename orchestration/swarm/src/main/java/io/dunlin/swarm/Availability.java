package io.dunlin.swarm;

/** Determines whether the scheduler assigns tasks to a node. */
public enum Availability {
    /** The node can be assigned tasks. */
    ACTIVE,

    /** The node keeps its running tasks but is assigned no new ones. */
    PAUSE,

    /** The node is assigned no new tasks, and its running tasks are moved to other nodes. */
    DRAIN
}
