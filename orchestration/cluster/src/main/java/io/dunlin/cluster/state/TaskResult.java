package io.dunlin.cluster.state;

/**
 * How a task ended. It is decided when the task is marked for shutdown, because the phases that the node reports after
 * that no longer show whether the task had failed. New constants must be added at the end, because the ordinal is
 * persisted.
 */
public enum TaskResult {
    /** The task is still wanted. */
    NONE,
    /** The task was stopped while it was starting or running. */
    SHUTDOWN,
    /** The task exited successfully. */
    COMPLETE,
    /** The task exited with an error, could not be started, or was unhealthy. */
    FAILED,
    /** The task's node was lost or removed before it confirmed that the task had stopped. */
    LOST
}
