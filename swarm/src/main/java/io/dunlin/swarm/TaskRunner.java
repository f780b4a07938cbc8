package io.dunlin.swarm;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Runs tasks of one kind on a node's host. Programs that embed a node can have their own: {@link SwarmConfig#runs}. Any thread.
 */
public interface TaskRunner {
    /** Returns the kind of {@link TaskSpec}s that it takes. */
    String kind();

    /** Says why it cannot start tasks yet; empty: it can. The node asks every few seconds, and gets no new tasks of this kind before the answer was empty once. */
    default Optional<String> waitsFor() {
        return Optional.empty();
    }

    /**
     * Starts a task, and attaches it to its network. One that this runner started in an earlier life of the node, and that still runs, it finds again.
     *
     * @throws IOException if it cannot be started. It is tried again later
     * @throws InterruptedException if the task is not wanted any more
     */
    RunningTask start(TaskOrder task) throws IOException, InterruptedException;

    /**
     * Ends what earlier lives of the node have left behind. It is called before the first task is started.
     *
     * @param wanted ids of tasks that are to go on
     */
    default void sweep(Set<String> wanted) throws IOException {}

    /**
     * Returns what a task has printed.
     *
     * @param position of an earlier {@link TaskOutput}; empty: the last lines
     * @param lines how many, if there is no position
     * @param mostBytes of the text
     */
    default TaskOutput output(String task, String position, int lines, int mostBytes) throws IOException {
        return TaskOutput.NOTHING;
    }

    /** Removes what was kept of a task that has ended and is not wanted any more, such as its output. */
    default void forget(String task) throws IOException {}
}
