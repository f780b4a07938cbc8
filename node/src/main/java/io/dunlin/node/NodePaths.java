package io.dunlin.node;

import io.dunlin.gossip.routing.Routing;
import io.dunlin.node.nat.PathAgent;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A view of the paths from this node to the others, and of its own reachability. Obtained from
 * {@link OverlayNode#paths}. Thread-safe.
 */
public final class NodePaths {
    private final NodeContext node;
    private final NodeTraversal traversal;

    NodePaths(NodeContext node, NodeTraversal traversal) {
        this.node = node;
        this.traversal = traversal;
    }

    /** Returns the path to each node that {@link NodePeers#all} lists, sorted by name. */
    public List<PathStatus> all() {
        synchronized (node.lock()) {
            return node.peers().nodes().stream()
                    .map(peer -> status(peer.name(), peer.vtep()))
                    .toList();
        }
    }

    /** Returns the path to the node with the given name, if that node is known. */
    public Optional<PathStatus> find(String name) {
        synchronized (node.lock()) {
            return Optional.ofNullable(node.peers().vtepOf(name)).map(vtep -> status(name, vtep));
        }
    }

    private PathStatus status(String name, IpAddress vtep) {
        PathStatus chosen = traversal.path(name);
        if (chosen != null && chosen.kind() != PathStatus.Kind.DIRECT) {
            return chosen;
        }
        InetSocketAddress address = node.peers().vteps().listenerOf(name, vtep);
        if (traversal.isOutboundOnly() || address == null) {
            return new PathStatus(name, PathStatus.Kind.NONE, null, null, null);
        }
        return new PathStatus(
                name, PathStatus.Kind.DIRECT, null, address, node.prober().roundTrip(name));
    }

    /**
     * Sends a probe to a node over the current path, and waits for the response. Like workload traffic, it starts the
     * search for a better path.
     *
     * @return the path with the probe's round-trip time, or empty if the node is unknown or did not respond in time
     */
    public Optional<PathStatus> ping(String name, Duration timeout) throws InterruptedException {
        PathStatus path = find(name).orElse(null);
        if (path == null) {
            return Optional.empty();
        }
        if (path.kind() == PathStatus.Kind.DIRECT) {
            CompletableFuture<Duration> roundTrip = node.prober().ping(name, 0);
            try {
                return await(roundTrip, timeout)
                        .map(time -> new PathStatus(name, path.kind(), null, path.address(), time));
            } finally {
                roundTrip.cancel(false);
            }
        }
        PathAgent agent = traversal.agent();
        return agent == null
                ? Optional.empty()
                : await(agent.ping(name, timeout), timeout).flatMap(result -> result);
    }

    /** Returns the local address of the data path. It is the configured one until an outbound-only node roams. */
    public IpAddress localAddress() {
        PathAgent agent = traversal.agent();
        return agent == null ? node.dataPath() : agent.localAddress();
    }

    /** Returns how many times the path to a peer has changed while it was in use. */
    public long changes() {
        PathAgent agent = traversal.agent();
        return agent == null ? 0 : agent.changes();
    }

    /** Returns the number of pairs of members for which this node has relayed in the last ten seconds. */
    public int relayedPairs() {
        return node.dataPaths()
                .paths()
                .relayBudget()
                .activePairs(node.nanoClock().getAsLong());
    }

    /** Returns the address on which the node accepts links over TLS, if {@link LinkOptions#tlsListen} is set. */
    public Optional<InetSocketAddress> tlsAddress() {
        Routing routing = traversal.routing();
        return routing == null ? Optional.empty() : routing.linkServer().tlsAddress();
    }

    /** Returns the result of the latest dial-back check, with the current links. Does not block. */
    public Reachability reachability() {
        return traversal.reachability();
    }

    /**
     * Asks a member to dial this node back, and waits for the result. Whether the node is outbound-only does not change
     * until it restarts.
     *
     * @return the new result, or empty if no member ran the check in time
     */
    public Optional<Reachability> check(Duration timeout) throws InterruptedException {
        Routing routing = traversal.routing();
        return routing == null
                ? Optional.empty()
                : await(routing.recheck(), timeout).flatMap(result -> result).map(_ -> reachability());
    }

    private static <T> Optional<T> await(CompletableFuture<T> result, Duration timeout) throws InterruptedException {
        try {
            return Optional.of(result.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }
}
