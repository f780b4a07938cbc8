package io.dunlin.swarm.tasks;

import io.dunlin.lb.Readiness;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.RunningTask;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One task's networks, and its role as a backend of its service in each of them. A simulation substitutes its own
 * implementation. Confined to the supervisor's thread, except for {@link #probe}.
 */
public interface TaskAttachments {
    /** Joins the networks for a new run of the task, and returns them. The node stays in them until {@link #leave}. */
    List<OverlayNetwork> join() throws IOException;

    /**
     * Makes the task a backend with the given readiness in every network. Returns the first problem, or empty if there
     * is none. A problem in one network does not affect the others.
     *
     * @param reattaches whether to reattach a missing endpoint. An endpoint goes missing when the node leaves a network
     *     and rejoins it with different settings
     */
    Optional<String> register(RunningTask task, Readiness readiness, boolean reattaches);

    /** Sends one TCP or UDP probe to the task in the service's own network. Thread-safe. */
    boolean probe(HealthCheck check) throws IOException;

    /** Returns the addresses of the endpoints that have been registered for the current run. */
    List<IpAddress> addresses();

    /** Returns whether another task of the service accepts connections on one of the given TCP ports. */
    boolean isServedByOthers(List<Integer> ports);

    /**
     * Returns whether another task of the service accepts new connections.
     *
     * @param isLocal whether that task must be on this node
     */
    boolean hasSubstitute(boolean isLocal);

    /** Stops all traffic to the task, and removes it from the service's DNS records. */
    void withdraw();

    /** Stops new connections to the task, and resets those that are still open after the timeout. */
    void drain(Duration timeout);

    /** Releases the networks. Idempotent. */
    void leave();
}
