package io.dunlin.node.nat;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.gossip.Member;
import io.dunlin.links.routing.Routing;
import io.dunlin.node.PathStatus;
import io.dunlin.node.PeerPath;
import io.dunlin.node.Reachability;
import io.dunlin.node.nat.probes.PathProber;
import io.dunlin.node.packet.path.PathMtus;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Describes and tests the paths to the other nodes, whether they are direct or not. Thread-safe. */
public record PathStatuses(
        NodeEnvironment env,
        NodeLock lock,
        NodeMembership membership,
        @GuardedBy("lock") GossipedPeers peers,
        DataPaths dataPaths,
        PathProber prober,
        NodeTraversal traversal) {
    public List<PathStatus> all() {
        var all = new ArrayList<PathStatus>();
        synchronized (lock) {
            peers.nodes().forEach(peer -> all.add(status(peer.name(), peer.vtep())));
        }
        return all.stream().toList();
    }

    public Optional<PathStatus> find(String name) {
        synchronized (lock) {
            return Optional.ofNullable(peers.vtepOf(name)).map(vtep -> status(name, vtep));
        }
    }

    /** Returns the result of probing the direct path to a peer, or null if it is not probed. */
    public @Nullable PeerPath direct(String peer) {
        return prober.paths().get(peer);
    }

    /** Sends a probe, unpadded if the size is 0, on the direct path. The caller must cancel the result. */
    public CompletableFuture<Duration> probe(String peer, int size) {
        return prober.ping(peer, size);
    }

    @GuardedBy("lock")
    private PathStatus status(String name, IpAddress vtep) {
        PathStatus chosen = traversal.path(name);
        if (chosen != null && chosen.kind() != PathStatus.Kind.DIRECT) {
            return chosen;
        }
        InetSocketAddress address = peers.vteps().listenerOf(name, vtep);
        if (traversal.isOutboundOnly() || address == null) {
            return new PathStatus(name, PathStatus.Kind.NONE, null, null, null);
        }
        return new PathStatus(name, PathStatus.Kind.DIRECT, null, address, prober.roundTrip(name));
    }

    public Optional<PathStatus> ping(String name, Duration timeout) throws InterruptedException {
        PathStatus path = find(name).orElse(null);
        if (path == null) {
            return Optional.empty();
        }
        if (path.kind() == PathStatus.Kind.DIRECT) {
            CompletableFuture<Duration> roundTrip = prober.ping(name, 0);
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

    public IpAddress localAddress() {
        PathAgent agent = traversal.agent();
        return agent == null ? env.dataPath() : agent.localAddress();
    }

    public long changes() {
        PathAgent agent = traversal.agent();
        return agent == null ? 0 : agent.changes();
    }

    public int relayedPairs() {
        return dataPaths.paths().relayBudget().activePairs(env.nanoClock().getAsLong());
    }

    public Optional<InetSocketAddress> tlsAddress() {
        Routing routing = traversal.routing();
        return routing == null ? Optional.empty() : routing.linkServer().tlsAddress();
    }

    public Reachability reachability() {
        return traversal.reachability();
    }

    public Optional<Reachability> check(Duration timeout) throws InterruptedException {
        Routing routing = traversal.routing();
        return routing == null
                ? Optional.empty()
                : await(routing.recheck(), timeout).flatMap(result -> result).map(_ -> reachability());
    }

    /** Says that a node is down, suspected or without a working path, if that is known. Lock-free. */
    public Optional<String> outage(String peer) {
        ClusterMember member = membership.member().orElse(null);
        if (member != null && !member.isAlive(peer)) {
            boolean isSuspected = member.member(peer)
                    .filter(each -> each.state() == Member.State.SUSPECT)
                    .isPresent();
            return Optional.of("node " + peer + (isSuspected ? " is not responding" : " is down"));
        }
        PeerPath direct = direct(peer);
        PeerPath.State state = traversal.state(peer, direct == null ? PeerPath.State.UNKNOWN : direct.state());
        return state == PeerPath.State.BLOCKED
                ? Optional.of("the data path to node " + peer + " is blocked")
                : Optional.empty();
    }

    /** Returns the size in bytes to which the data path limits its packets to a node, or a huge number. */
    public int pathMtu(String peer) {
        synchronized (lock) {
            IpAddress vtep = peers.vtepOf(peer);
            return vtep == null ? PathMtus.UNLIMITED : prober.mtus().mtuTo(vtep.high(), vtep.low());
        }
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
