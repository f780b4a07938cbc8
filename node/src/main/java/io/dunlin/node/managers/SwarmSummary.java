package io.dunlin.node.managers;

import io.dunlin.node.Problem;
import java.util.List;

/**
 * The state of a swarm as one manager sees it, for its metrics.
 *
 * @param hasQuorum whether the manager knows a leader, which steps down when it loses its quorum
 * @param services those that have tasks
 */
public record SwarmSummary(boolean hasQuorum, boolean isLeader, List<Node> nodes, List<Service> services) {
    /**
     * A node.
     *
     * @param isReachable whether it is a manager that counts toward the quorum
     * @param problems what it has reported, unless it is the summarizing manager
     */
    public record Node(
            String name,
            boolean isUp,
            String availability,
            boolean isManager,
            boolean isReachable,
            List<Problem> problems) {}

    /**
     * A service.
     *
     * @param failures how often its tasks have failed since the manager started
     * @param update the state of its latest update as Docker names it, or an empty string
     */
    public record Service(
            String network, String name, boolean isJob, int desired, int running, long failures, String update) {}
}
