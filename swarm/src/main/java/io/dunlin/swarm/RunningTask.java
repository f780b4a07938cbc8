package io.dunlin.swarm;

import io.dunlin.node.OverlayNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A task that a {@link TaskRunner} has started. Implementations must be thread-safe. */
public interface RunningTask {
    /** Returns the name of the task's endpoint in its service's network. */
    String endpoint();

    /** Returns a future that completes with the exit code when the task exits on its own. */
    CompletableFuture<Integer> ended();

    /**
     * Returns whether the task is ready to accept connections. No connections are forwarded to the task until it is
     * ready.
     *
     * @param ports the TCP ports on which the task must be listening
     */
    default boolean listens(Set<Integer> ports) {
        return true;
    }

    /** Returns whether the task has no open connections, so that it can be stopped without interrupting a client. */
    default boolean isIdle() {
        return true;
    }

    /**
     * Reattaches the task to its network after the node has left and rejoined that network. Tasks that are reattached
     * automatically do not need to override this method.
     */
    default void returnTo(OverlayNetwork network) throws IOException {}

    /**
     * Stops the task and releases its resources, even if it has already exited. Blocks until the cleanup is complete.
     *
     * @param grace the time allowed for a graceful shutdown
     */
    void end(Duration grace) throws IOException;
}
