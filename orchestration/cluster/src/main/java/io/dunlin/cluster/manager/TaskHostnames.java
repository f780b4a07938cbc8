package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.TaskEntry;
import java.util.Optional;

/** Reads the host names of tasks for the managers, which cannot parse a task's specification themselves. */
@FunctionalInterface
public interface TaskHostnames {
    TaskHostnames NONE = (_, _, _) -> Optional.empty();

    /** Returns the host name under which a task resolves in the network with the given ID, if it has one. */
    Optional<String> of(ClusterState state, TaskEntry task, String network);
}
