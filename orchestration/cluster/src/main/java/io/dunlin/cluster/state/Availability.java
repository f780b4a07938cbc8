package io.dunlin.cluster.state;

/**
 * A node's availability, which determines whether the scheduler may assign tasks to it. New constants must be added at
 * the end, because the ordinal is persisted.
 */
public enum Availability {
    ACTIVE,
    /** The node keeps its existing tasks, but is not assigned new ones. */
    PAUSE,
    /** The node's tasks are rescheduled on other nodes, and it is not assigned new ones. */
    DRAIN
}
