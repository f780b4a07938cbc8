package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.TokenEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs on the leader. It removes the temporary nodes that have vanished without leaving, revokes the scoped
 * tokens that have expired, and rotates the keys that departed nodes know. A new leader starts its timers again, so nothing about them is replicated. Not thread-safe.
 */
final class TemporaryNodeReaper {
    /** How long a node must have been {@linkplain LostNodes lost}. It outlasts a change of networks on a laptop. */
    static final Duration GRACE = Duration.ofSeconds(15);

    private final Host host;
    private final Consumer<String> log;

    /** When each lost temporary node was first seen lost, in nanoseconds, by node ID. */
    private final Map<String, Long> lostSince = new HashMap<>();

    TemporaryNodeReaper(Host host, Consumer<String> log) {
        this.host = host;
        this.log = log;
    }

    /** Forgets the timers, because this node is not the leader. */
    void reset() {
        lostSince.clear();
    }

    /**
     * Commits what is due.
     *
     * @param lost the IDs of the nodes that neither gossip nor any manager has contact with
     */
    void run(ClusterStore leader, Set<String> lost) throws IOException {
        List<NodeEntry> vanished = lost.isEmpty()
                ? List.of()
                : leader.read(state -> lost.stream()
                        .filter(state.temporaryNodes()::contains)
                        .flatMap(id -> state.node(id).stream())
                        .toList());
        lostSince.keySet().retainAll(lost);
        long now = host.nanoClock().getAsLong();
        for (NodeEntry node : vanished) {
            if (now - lostSince.computeIfAbsent(node.id(), _ -> now) >= GRACE.toNanos()
                    && leader.change(new Command.RemoveTemporaryNode(node.id())) instanceof Outcome.Done) {
                log.accept(
                        "removed temporary node " + node.name() + " (" + node.id() + "), which has stopped responding");
            }
        }
        for (TokenEntry token : leader.read(state -> state.tokens().all().stream()
                .filter(each -> each.isExpired(host.clock()))
                .toList())) {
            if (leader.change(new Command.RevokeToken(token.id())) instanceof Outcome.Done) {
                log.accept("removed token " + token.name() + " (" + token.id()
                        + ") and its nodes, because it has expired");
            }
        }
        if (leader.read(state -> state.temporaryNodes().isRotationDue(host.clock()))) {
            var _ = leader.change(new Command.RetireKeys()); // A rejected command is repeated in the next round.
        }
    }
}
