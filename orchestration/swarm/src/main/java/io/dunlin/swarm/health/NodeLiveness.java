package io.dunlin.swarm.health;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.swarm.scheduler.TaskKinds;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What one node's gossip says about the others. Problems and replica counts both use it, so that they agree.
 *
 * <p>Gossip does not list a node that it has forgotten, or has not met yet. Such a node is <i>connecting</i> for a while after
 * it has joined or this node has started, and down from then on.
 *
 * @param self this node's ID
 * @param alive the names of the peers that respond
 * @param failed the names of the peers that gossip has declared failed
 * @param isStarting whether this node has only just started
 */
public record NodeLiveness(String self, Set<String> alive, Set<String> failed, boolean isStarting) {
    private static final Duration CONNECT_TIME = Duration.ofSeconds(15);

    /** Returns the source for a node that starts now. Ask it before reading the cluster state, because it takes locks. */
    public static Supplier<NodeLiveness> of(ClusterMember member, Host host, OverlayNode node) {
        long startedAt = host.nanoClock().getAsLong();
        return () -> {
            var alive = new HashSet<String>();
            var failed = new HashSet<String>();
            for (PeerStatus peer : node.peers().all()) {
                (peer.state() == PeerStatus.State.FAILED ? failed : alive).add(peer.name());
            }
            boolean isStarting = host.nanoClock().getAsLong() - startedAt < CONNECT_TIME.toNanos();
            return new NodeLiveness(member.node(), alive, failed, isStarting);
        };
    }

    public List<NodeEntry> down(ClusterState state, long nowMillis) {
        return absent(state).stream()
                .filter(each -> !isConnecting(state, each, nowMillis))
                .toList();
    }

    List<NodeEntry> connecting(ClusterState state, long nowMillis) {
        return absent(state).stream()
                .filter(each -> isConnecting(state, each, nowMillis))
                .toList();
    }

    private List<NodeEntry> absent(ClusterState state) {
        return state.nodes().stream()
                .filter(each -> !each.id().equals(self) && !alive.contains(each.name()))
                .toList();
    }

    private boolean isConnecting(ClusterState state, NodeEntry node, long nowMillis) {
        NodeCapacity capacity = state.capacities().get(node.id());
        boolean hasStopped = failed.contains(node.name()) || (capacity != null && TaskKinds.isShutDown(capacity));
        return !hasStopped && (isStarting || nowMillis - node.sinceMillis() < CONNECT_TIME.toMillis());
    }
}
