package io.dunlin.cluster.scheduler.placement;

import io.dunlin.cluster.scheduler.ServiceTasks;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.EncodedTaskSpec;

/**
 * What a new task requires of its node.
 *
 * @param service the ID of the task's service
 * @param level the lowest format level that the node's version must support
 */
public record Requirements(String service, ServiceTasks desired, String kind, int level) {
    /** Returns the requirements of a task with the given specification, which need not be the current one. */
    public static Requirements of(String service, ServiceTasks desired, String run, String kind) {
        int level = desired.isJob() ? ClusterState.EXTENDED_LEVEL : EncodedTaskSpec.minLevel(run);
        return new Requirements(service, desired, kind, level);
    }
}
