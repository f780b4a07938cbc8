package io.dunlin.swarm;

import io.dunlin.vxlan.wire.IpAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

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

    /** The result of a task's health checks. */
    enum Health {
        /** The task has no health check, or its node does not report health. */
        NONE,
        /** No check has passed yet. */
        STARTING,
        HEALTHY,
        UNHEALTHY
    }

    /** How a finished task ended. */
    enum Result {
        /** The task exited with code 0. */
        COMPLETE,
        /** The task failed, and was replaced or not restarted. */
        FAILED,
        /** The swarm stopped the task, for example during an update. */
        SHUTDOWN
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

    /** Returns why the task is not running or was last restarted, or an empty string if there is no reason to report. */
    String why();

    /** Returns the task's slot number, starting at 1, or 0 for a global service. */
    default int slot() {
        return 0;
    }

    default Health health() {
        return Health.NONE;
    }

    /** Returns how often the task has failed on its node. */
    default int failures() {
        return 0;
    }

    /** Returns the exit code of the task's last run, or empty if it has not exited. */
    default OptionalInt exitCode() {
        return OptionalInt.empty();
    }

    /** Returns whether the task has its service's current specification. */
    default boolean isUpToDate() {
        return true;
    }

    /** Returns how the task ended, or empty if it has not finished. */
    default Optional<Result> result() {
        return Optional.empty();
    }

    /** Returns the ID of the task's service. */
    default String serviceId() {
        return "";
    }

    /** Returns the ID of the task's node, or an empty string if the task is pending. */
    default String nodeId() {
        return "";
    }

    /** Returns whether the swarm wants the task to run, as opposed to having told it to stop or having replaced it. */
    default boolean isDesired() {
        return state() != State.ENDING && result().isEmpty();
    }

    /**
     * Returns whether this is a placeholder for a task that no node can run, for the reason that {@link #why} gives. Its
     * state is {@link State#ASSIGNED} and its node is an empty string. The task that is eventually placed has another ID.
     * Only {@link Swarm#allTasks} returns placeholders.
     */
    default boolean isPending() {
        return false;
    }

    /** Returns the task's addresses by network name. A task that has not started or has finished has none. */
    default Map<String, List<IpAddress>> addresses() {
        return Map.of();
    }

    /** Returns the ID of the task's container, or an empty string if it has none or its node has not reported it. */
    default String containerId() {
        return "";
    }

    default Revision revision() {
        return Revision.first(since());
    }
}
