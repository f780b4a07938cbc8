package io.dunlin.cluster.state;

/** Whether the scheduler may assign tasks to a node. Constants may only be appended, because the ordinal is stored. */
public enum Availability {
    ACTIVE,
    /** The node keeps its tasks, but gets no new ones. */
    PAUSE,
    /** The node's tasks are moved elsewhere, and it gets no new ones. */
    DRAIN
}
