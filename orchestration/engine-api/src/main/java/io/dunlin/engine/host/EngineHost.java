package io.dunlin.engine.host;

import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.Swarm;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The node behind an Engine API socket. The socket outlives the node, which restarts, joins swarms and leaves them, so a
 * handler asks for the {@link Swarm} in each request and does not keep it. Thread-safe.
 */
public interface EngineHost {
    /** Returns the node's place in its swarm. This method never contacts the managers. */
    LocalNode local();

    /** Returns the swarm as this node sees it, or empty if the node is in no swarm or is not running. Never blocks. */
    Optional<Swarm> swarm();

    /**
     * Adds a listener that is called whenever {@link #swarm} starts to return another instance, or none. The operation
     * that caused the change waits for the listener.
     */
    void onSwarmChange(Runnable listener);

    /** Returns the operations on the node's membership and on the swarm's credentials. */
    SwarmAdministration administration();

    /** Returns the overlay node, or empty if it is not running. */
    Optional<OverlayNode> overlay();

    /** Returns the socket of the container engine that the node uses, or empty if there is none at the moment. */
    Optional<Path> engineSocket();

    /** Returns the listener for the node's events. */
    Consumer<String> log();

    /**
     * Returns the swarm for a request that only a manager can answer.
     *
     * @throws SwarmUnavailableException if the node is in no swarm, is a worker, or is restarting
     */
    default Swarm manager() throws SwarmUnavailableException {
        LocalNode local = local();
        if (local.state() == LocalNode.State.INACTIVE) {
            throw SwarmUnavailableException.noSwarm();
        }
        Swarm swarm = swarm().orElseThrow(SwarmUnavailableException::restarting);
        if (!local.isManager()) {
            throw SwarmUnavailableException.worker();
        }
        return swarm;
    }
}
