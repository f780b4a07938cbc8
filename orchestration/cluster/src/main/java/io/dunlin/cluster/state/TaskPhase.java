package io.dunlin.cluster.state;

/**
 * The observed state of a task, as reported by its node. New constants must be added at the end, because the ordinal is
 * persisted.
 */
public enum TaskPhase {
    /** The node has not acknowledged the task yet. */
    ASSIGNED,
    /** The task is starting, or is not yet listening on its service's ports. */
    STARTING,
    /** The task is running and ready. */
    RUNNING,
    /** The task exited or could not be started, and is restarted after a backoff. */
    FAILED,
    /** The task has exited and, under its restart policy, will not be restarted. */
    COMPLETE,
    /** The node has acknowledged the stop request, and the task is shutting down. */
    ENDING,
    /** The task has stopped as requested, and has been cleaned up. */
    ENDED
}
