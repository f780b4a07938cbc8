package io.dunlin.swarm;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs tasks of one kind on a node's host. An application can register its own runner with {@link SwarmConfig#runs}.
 * Implementations must be thread-safe.
 */
public interface TaskRunner {
    /** Returns the kind of {@link TaskSpec} that this runner accepts. */
    String kind();

    /**
     * Returns why the runner cannot start tasks yet, or empty if it is ready. The node polls this method every few
     * seconds. No new tasks of this kind are assigned to the node until the runner has reported ready, and its tasks
     * move to other nodes if it stays unavailable later.
     */
    default Optional<String> waitsFor() {
        return Optional.empty();
    }

    /**
     * Starts a task and attaches it to its network. If the task is still running from before a restart of the node, the
     * runner adopts it instead.
     *
     * @throws IOException if the task cannot be started; the node retries later
     * @throws InterruptedException if the task has been cancelled
     */
    RunningTask start(TaskOrder task) throws IOException, InterruptedException;

    /**
     * Removes tasks left over from earlier runs of the node. Called when the runner has become ready, and when the node
     * cannot stop a task in any other way.
     *
     * @param wanted the IDs of the tasks that must keep running
     */
    default void sweep(Set<String> wanted) throws IOException {}

    /**
     * Like {@link #sweep(Set)}, but keeps the logs of some of the tasks that it stops. The node calls only this method.
     *
     * @param finished the IDs of the tasks that must not run, but whose logs are kept until {@link #forget} is called
     */
    default void sweep(Set<String> wanted, Set<String> finished) throws IOException {
        sweep(wanted);
    }

    /** Deletes a finished task's remaining data, such as its log output, when the task leaves the service's history. */
    default void forget(String task) throws IOException {}

    /**
     * Returns the task if an earlier run of the node started it, whether it is still running or has exited since. Never
     * starts anything. The result is empty once {@link RunningTask#end} has completed. The node calls this method before
     * {@link #start} whenever the task may exist. If the result is empty, a task that must not start twice is reported
     * as lost.
     *
     * @throws IOException if it is unknown whether the task exists; the node retries later
     */
    default Optional<RunningTask> adopt(TaskOrder task) throws IOException, InterruptedException {
        return Optional.empty();
    }

    /** Returns a page of a task's log, or empty if this runner has no log of that task. */
    default Optional<LogPage> logs(String task, LogQuery query) throws IOException {
        return Optional.empty();
    }

    /** Removes what the runner has set up for the swarm, after the node has left it and has stopped its tasks. */
    default void onSwarmLeft() {}

    /** Returns the labels of the runner's container engine, which {@code engine.labels} constraints match. */
    default Map<String, String> labels() {
        return Map.of();
    }
}
