package io.dunlin.docker;

import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import java.io.IOException;

/**
 * Joins and leaves the overlay networks that correspond to the Docker networks on a node's host. Implementations must
 * be thread-safe.
 */
public interface Participation {
    /**
     * Returns the network with the given name, joining it if the node has not already done so.
     *
     * @throws IOException if the network cannot be joined at the moment
     * @throws IllegalArgumentException if the specification is invalid
     * @throws IllegalStateException if a different network has the same name
     */
    OverlayNetwork join(NetworkSpec network) throws IOException;

    /**
     * Like {@link #join(NetworkSpec)}, but with the options for a network that does not exist yet. The plugin calls only
     * this method. The default ignores the options, and the plugin then refuses a network that lacks one.
     */
    default OverlayNetwork join(NetworkSpec network, NetworkOptions options) throws IOException {
        return join(network);
    }

    /** Called when Docker has stopped using a network that was passed to {@link #join}. */
    void leave(String network) throws IOException;

    /**
     * Called when no container on this host is in a network that was passed to {@link #join}, although Docker still
     * has the network. The node may leave it, because {@code join} is called again before the next container starts.
     */
    default void idle(String network) throws IOException {}

    /**
     * Returns false if it is certain that the node is not in a swarm that has this network. The plugin then removes the
     * Docker network that the node created for it.
     */
    default boolean mayExistInSwarm(String network) {
        return true;
    }
}
