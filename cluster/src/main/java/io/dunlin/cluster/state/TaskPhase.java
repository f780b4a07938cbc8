package io.dunlin.cluster.state;

/**
 * The observed state of a task, as reported by its node. Constants may only be appended, because the ordinal is stored.
 */
public enum TaskPhase {
    /** The node has not acknowledged the task yet. */
    ASSIGNED,
    /** The task is starting, or does not listen on its service's ports yet. */
    STARTING,
    /** The task is running and ready. */
    RUNNING,
    /** The task exited or could not be started, and is restarted after a backoff. */
    FAILED,
    /** The task exited, and its restart policy does not restart it. */
    COMPLETE,
    /** The node has acknowledged the stop request, and the task is shutting down. */
    ENDING,
    /** The task has stopped as requested, and has been cleaned up. */
    ENDED
}
