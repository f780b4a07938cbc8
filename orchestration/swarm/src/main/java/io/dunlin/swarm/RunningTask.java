package io.dunlin.swarm;

import io.dunlin.node.OverlayNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A task that a {@link TaskRunner} has started. Implementations must be thread-safe. */
public interface RunningTask {
    /** Returns the name of the task's endpoint in its service's network. */
    String endpoint();

    /** Returns a future that completes with the exit code when the task exits on its own. */
    CompletableFuture<Integer> ended();

    /**
     * Returns whether the task accepts connections on all the given ports. The node asks about each port separately,
     * for as long as the task runs, and forwards no connections to a port that is not ready.
     *
     * @param ports the TCP ports on which the task must be listening
     */
    default boolean listens(Set<Integer> ports) {
        return true;
    }

    /**
     * Returns whether the task has bound a UDP port. The node asks only while none of the service's TCP ports is open,
     * so that those do not block the task's UDP traffic.
     */
    default boolean listensUdp(int port) {
        return false;
    }

    /** Returns whether the task has no open connections, so that it can be stopped without interrupting a client. */
    default boolean isIdle() {
        return true;
    }

    /**
     * Reattaches the task to one of its networks after the node has left and rejoined that network. Tasks that are reattached
     * automatically do not need to override this method.
     */
    default void returnTo(OverlayNetwork network) throws IOException {}

    /**
     * Stops the task and releases its resources, even if it has already exited. Blocks until the cleanup is complete.
     *
     * @param grace the time allowed for a graceful shutdown
     */
    void end(Duration grace) throws IOException;

    /** Returns the name of the task's endpoint in one of its {@linkplain TaskOrder#networks networks}. */
    default String endpoint(String network) {
        return endpoint();
    }

    /** Returns the health check that the task's image declares, if any. */
    default Optional<TaskHealthCheck> defaultHealthCheck() {
        return Optional.empty();
    }

    /**
     * Runs a health command inside the task, and waits for its result. A command that cannot be found or that exceeds
     * its timeout is an unhealthy result.
     *
     * @throws IOException if the result is unknown, for example because the container engine does not respond. This
     *     does not count as a failed check
     */
    default ProbeResult probe(List<String> command, Duration timeout) throws IOException, InterruptedException {
        return new ProbeResult(false, "this kind of task does not support health commands");
    }

    /** Returns the ID of the task's container, or empty if it runs in none. */
    default Optional<String> containerId() {
        return Optional.empty();
    }
}
