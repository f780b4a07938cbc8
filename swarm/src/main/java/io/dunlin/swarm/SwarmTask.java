package io.dunlin.swarm;

import java.time.Instant;

/**
 * A snapshot of a task's state, as known to the managers. Only the library implements this interface, and later
 * versions may add methods.
 */
public interface SwarmTask {
    /** The life-cycle state of a task. */
    enum State {
        /** The task is assigned to a node, which has not reported its status yet. */
        ASSIGNED,
        /** The task is starting, or is not listening on its ports yet. */
        STARTING,
        RUNNING,
        /** The task has failed, and will be restarted after a delay. */
        FAILED,
        /** The task has exited and will not be restarted. */
        COMPLETE,
        /** The task has been asked to stop. */
        ENDING
    }

    String id();

    /**
     * Returns the task's name: the service name and slot, such as {@code web.1}, or {@code web.NODE} for a global
     * service.
     */
    String name();

    String service();

    /** Returns the name of the task's node. */
    String node();

    TaskSpec spec();

    State state();

    /** Returns the time at which the task entered its current state. */
    Instant since();

    /** Returns why the task is not running, or an empty string if there is no reason to report. */
    String why();
}
