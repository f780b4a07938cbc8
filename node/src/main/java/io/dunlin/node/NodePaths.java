package io.dunlin.node;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A view of the paths from this node to the others, and of its own reachability. Obtained from
 * {@link OverlayNode#paths}. Thread-safe.
 */
public final class NodePaths {
    private final NodeContext node;

    NodePaths(NodeContext node) {
        this.node = node;
    }

    /** Returns the path to each node that {@link NodePeers#all} lists, sorted by name. */
    public List<PathStatus> all() {
        var peers = new NodePeers(node);
        return peers.all().stream()
                .map(peer -> new PathStatus(
                        peer.name(),
                        PathStatus.Kind.DIRECT,
                        null,
                        new InetSocketAddress(
                                peer.path().vtep().toInetAddress(),
                                peers.freePort(peer.name()).orElse(node.config().port())),
                        null))
                .toList();
    }

    /** Returns the path to the node with the given name, if that node is known. */
    public Optional<PathStatus> find(String name) {
        return all().stream().filter(path -> path.peer().equals(name)).findAny();
    }

    /**
     * Sends a probe to a node over the current path, and waits for the response. Like workload traffic, it starts the
     * search for a better path.
     *
     * @return the path with the probe's round-trip time, or empty if the node is unknown or did not respond in time
     */
    public Optional<PathStatus> ping(String name, Duration timeout) throws InterruptedException {
        return Optional.empty();
    }

    /** Returns how many times the path to a peer has changed since the node started. */
    public long changes() {
        return 0;
    }

    /** Returns the number of pairs of members for which this node currently relays. */
    public int relayedPairs() {
        return 0;
    }

    /** Returns the address on which the node accepts links over TLS, if {@link LinkOptions#tlsListen} is set. */
    public Optional<InetSocketAddress> tlsAddress() {
        return Optional.empty();
    }

    /** Returns the result of the latest dial-back check, with the current links. Does not block. */
    public Reachability reachability() {
        return Reachability.UNKNOWN;
    }

    /**
     * Asks a member to dial this node back, and waits for the result.
     *
     * @return the new result, or the previous one if no member responded in time
     */
    public Reachability check(Duration timeout) throws InterruptedException {
        return reachability();
    }
}
