package io.dunlin.node;

import io.dunlin.node.nat.PathStatuses;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A view of the paths from this node to the others, and of its own reachability. Obtained from
 * {@link OverlayNode#paths}. Thread-safe.
 */
public final class NodePaths {
    private final PathStatuses paths;

    NodePaths(PathStatuses paths) {
        this.paths = paths;
    }

    /** Returns the path to each node that {@link NodePeers#all} lists, sorted by name. */
    public List<PathStatus> all() {
        return paths.all();
    }

    /** Returns the path to the node with the given name, if that node is known. */
    public Optional<PathStatus> find(String name) {
        return paths.find(name);
    }

    /**
     * Sends a probe to a node over the current path, and waits for the response. Like workload traffic, it starts the
     * search for a better path.
     *
     * @return the path with the probe's round-trip time, or empty if the node is unknown or did not respond in time
     */
    public Optional<PathStatus> ping(String name, Duration timeout) throws InterruptedException {
        return paths.ping(name, timeout);
    }

    /** Returns the local address of the data path. It is the configured one until an outbound-only node roams. */
    public IpAddress localAddress() {
        return paths.localAddress();
    }

    /** Returns how many times the path to a peer has changed while it was in use. */
    public long changes() {
        return paths.changes();
    }

    /** Returns the number of pairs of members for which this node has relayed in the last ten seconds. */
    public int relayedPairs() {
        return paths.relayedPairs();
    }

    /** Returns the address on which the node accepts links over TLS, if {@link LinkOptions#tlsListen(String)} is set. */
    public Optional<InetSocketAddress> tlsAddress() {
        return paths.tlsAddress();
    }

    /** Returns the result of the latest dial-back check, with the current links. Does not block. */
    public Reachability reachability() {
        return paths.reachability();
    }

    /**
     * Asks a member to dial this node back, and waits for the result. Whether the node is outbound-only does not change
     * until it restarts.
     *
     * @return the new result, or empty if no member ran the check in time
     */
    public Optional<Reachability> check(Duration timeout) throws InterruptedException {
        return paths.check(timeout);
    }
}
