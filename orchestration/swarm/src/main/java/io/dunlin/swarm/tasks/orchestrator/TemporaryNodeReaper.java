package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Heartbeat;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.TokenEntry;
import io.dunlin.common.log.PrintableLog;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs on the leader. It removes the temporary nodes that have vanished without leaving, revokes the scoped tokens that
 * have expired, and rotates the keys that departed nodes know. A new leader starts its timers again, so nothing about
 * them is replicated. Not thread-safe.
 */
final class TemporaryNodeReaper {
    private static final PrintableLog LOG = PrintableLog.of(TemporaryNodeReaper.class);

    /** The least time for which a node must have been {@linkplain LostNodes lost}. It outlasts a change of networks on a laptop. */
    static final Duration GRACE = Duration.ofSeconds(15);

    /** How much longer a node may stay while it is only paused. It is limited, because a successor may need its name. */
    static final Duration MAX_PAUSE = Duration.ofMinutes(5);

    /** How long the rotation after a departure waits for nodes that reach no manager. */
    static final Duration MAX_POSTPONEMENT = Duration.ofHours(12);

    private static final Duration PROBE_INTERVAL = Duration.ofMinutes(1);

    private final Host host;
    private final Supplier<Set<String>> gossipMembers;
    private final Predicate<String> mayBeAlive;
    private final Consumer<String> log;

    /** When each lost temporary node was first seen lost, in nanoseconds, by node ID. */
    private final Map<String, Long> lostSince = new HashMap<>();

    /** When a probe last postponed the rotation that is due, in nanoseconds. */
    private OptionalLong postponedAt = OptionalLong.empty();

    /**
     * @param gossipMembers supplies the names of the nodes that gossip reports up
     * @param mayBeAlive selects the names of the other nodes that show a sign of life
     */
    TemporaryNodeReaper(
            Host host, Supplier<Set<String>> gossipMembers, Predicate<String> mayBeAlive, Consumer<String> log) {
        this.mayBeAlive = mayBeAlive;
        this.host = host;
        this.gossipMembers = gossipMembers;
        this.log = log;
    }

    /** Forgets the timers, because this node is not the leader. */
    void reset() {
        lostSince.clear();
        postponedAt = OptionalLong.empty();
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
        long graceNanos = Math.max(
                GRACE.toNanos(),
                Heartbeat.gracePeriod(leader.read(ClusterState::heartbeat)).toNanos());
        for (NodeEntry node : vanished) {
            long limit = graceNanos + (mayBeAlive.test(node.name()) ? MAX_PAUSE.toNanos() : 0);
            if (now - lostSince.computeIfAbsent(node.id(), _ -> now) >= limit
                    && leader.change(new Command.RemoveTemporaryNode(node.id())) instanceof Outcome.Done) {
                LOG.info(
                        log,
                        "removed temporary node " + node.name() + " (" + node.id() + "), which has stopped responding");
            }
        }
        for (TokenEntry token : leader.read(state -> state.tokens().all().stream()
                .filter(each -> each.isExpired(host.clock()))
                .toList())) {
            if (leader.change(new Command.RevokeToken(token.id())) instanceof Outcome.Done) {
                LOG.info(
                        log,
                        "removed token " + token.name() + " (" + token.id()
                                + ") and its nodes, because it has expired");
            }
        }
        if (!isRotationDue(leader, Duration.ZERO)) {
            postponedAt = OptionalLong.empty();
        } else if (isRotationDue(leader, MAX_POSTPONEMENT) || canAllNodesFollow(leader, now)) {
            var _ = leader.change(new Command.RetireKeys()); // A rejected command is repeated in the next round.
        }
    }

    private boolean isRotationDue(ClusterStore leader, Duration since) throws IOException {
        return leader.read(
                state -> state.temporaryNodes().isRotationDue(InstantSource.offset(host.clock(), since.negated())));
    }

    /**
     * Returns whether every host that gossip reports up is in contact with a manager. Any other would lose gossip and
     * then its tasks, which is too high a price for a rotation that revokes nothing: the departed node's token still works.
     */
    private boolean canAllNodesFollow(ClusterStore leader, long now) throws IOException {
        if (postponedAt.isPresent() && now - postponedAt.getAsLong() < PROBE_INTERVAL.toNanos()) {
            return false;
        }
        Set<String> up = gossipMembers.get();
        Map<String, String> namesById = leader.read(state -> state.nodes().stream()
                .filter(node -> node.role() == Role.WORKER && up.contains(node.name()))
                .filter(node -> !state.temporaryNodes().contains(node.id()))
                .collect(Collectors.toMap(NodeEntry::id, NodeEntry::name, (first, _) -> first, HashMap::new)));
        namesById.keySet().removeAll(leader.probe(Set.copyOf(namesById.keySet())));
        if (namesById.isEmpty()) {
            return true;
        }
        if (postponedAt.isEmpty()) {
            LOG.warn(
                    log,
                    "postponing the key rotation after the departure of a temporary node, because no manager is in"
                            + " contact with " + String.join(", ", new TreeSet<>(namesById.values())));
        }
        postponedAt = OptionalLong.of(now);
        return false;
    }
}
