package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.LeaderRounds;
import io.dunlin.cluster.manager.Roster;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Heartbeat;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Detects the nodes whose tasks are rescheduled after a grace period ({@link ExpectedNodes}).
 * A node is considered lost only if gossip reports it down and no
 * manager has contact with it. Either signal alone may indicate a partial network failure, during which the node's
 * tasks keep working. Runs on its own thread, because probes block.
 */
final class LostNodes implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * The interval at which a node is probed again while gossip reports it as down, in nanoseconds. The interval
     * applies only after an earlier liveness probe has classified the node as alive or lost.
     */
    private static final long REPROBE_NANOS = Duration.ofSeconds(2).toNanos();

    /** The number of consecutive missed probes after which a node is declared lost. */
    private static final int MAX_MISSES = 6;

    /**
     * The number of misses that one failed liveness probe counts as when all managers are reachable. If a manager is
     * unreachable, a failed probe counts as only one miss, because a live node may still be waiting for that manager.
     */
    private static final int FULL_PROBE_WEIGHT = 3;

    /**
     * The number of consecutive failed probe rounds before an error is reported. It is high enough to tolerate a leader
     * election.
     */
    private static final int FAILURES_BEFORE_REPORT = 25;

    /**
     * How long a node of a large swarm must have missed all probes, in nanoseconds. A burst of changes can keep many
     * nodes and their managers busy for seconds, and rescheduling their tasks would prolong it.
     */
    private static final long LARGE_SWARM_GRACE_NANOS = Duration.ofSeconds(15).toNanos();

    /** The number of other nodes that are probed along with a suspect, to show that the leader is not cut off itself. */
    private static final int WITNESSES = 3;

    /** How many grace periods a leader that nobody answers waits, before it believes that all others have failed. */
    private static final int ISOLATED_PERIODS = 3;

    private static final String PROBING = "cannot determine which nodes are down";

    private final ClusterMember member;
    private final Host host;
    private final Supplier<Set<String>> gossipMembers;
    private final FailureLog failureLog;
    private final Runnable onChange;
    private final LeaderRounds rounds;
    private final Loop loop;
    private volatile Set<String> lost = Set.of();

    /** The probe state of each node that gossip reports down, keyed by node ID. Confined to the detector's thread. */
    private final Map<String, Probe> probes = new HashMap<>();

    private int failures; // confined to the detector's thread

    /** @param silentSince when the node last answered a probe, or when its first probe ended */
    private record Probe(long timeNanos, int misses, long silentSince) {}

    /**
     * Creates the detector, which does nothing until {@link #start} is called.
     *
     * @param gossipMembers supplies the names of the nodes that gossip reports up
     * @param onChange called when the set of lost nodes has changed
     */
    LostNodes(
            ClusterMember member,
            Host host,
            Supplier<Set<String>> gossipMembers,
            FailureLog failureLog,
            Runnable onChange) {
        this.onChange = onChange;
        this.rounds = new LeaderRounds(member, host);
        this.failureLog = failureLog;
        this.member = member;
        this.host = host;
        this.gossipMembers = gossipMembers;
        this.loop = host.supervisor()
                .loop(
                        "dunlin-lost-nodes",
                        Loop.OnFailure.RESTART,
                        new Rounds(this::runRound, () -> rounds.await(POLL_INTERVAL, idleFor())));
    }

    void start() {
        loop.start();
    }

    /** Returns the IDs of the lost nodes. */
    Set<String> current() {
        return lost;
    }

    /** Causes another round, because gossip reports other nodes as up than before. Thread-safe. */
    void onGossipChanged() {
        rounds.wake();
    }

    /** Returns the time until the next probe is due, unless gossip, the cluster state or the leader changes. */
    Duration idleFor() {
        long now = host.nanoClock().getAsLong();
        if (failures > 0 || probes.keySet().stream().anyMatch(id -> isDue(id, now))) {
            return Duration.ZERO;
        }
        return probes.values().stream()
                .map(probe -> Duration.ofNanos(probe.timeNanos() + REPROBE_NANOS - now))
                .min(Comparator.naturalOrder())
                .orElse(LeaderRounds.UNTIL_EVENT);
    }

    /** Probes the nodes that are due, and updates the set of lost nodes. */
    void runRound() {
        try {
            Optional<? extends ClusterStore> manager =
                    member.manager().filter(each -> each.leader().equals(Optional.of(member.node())));
            if (manager.isPresent()) {
                probe(manager.get());
            } else {
                probes.clear();
            }
            failures = 0;
            failureLog.clear(PROBING);
        } catch (IOException | RuntimeException e) {
            // Keep the previous probe results until the next round.
            if (++failures >= FAILURES_BEFORE_REPORT && !Thread.currentThread().isInterrupted()) {
                failureLog.raise(PROBING, e);
            }
        }
        Set<String> before = lost;
        lost = probes.entrySet().stream()
                .filter(each -> each.getValue().misses() >= MAX_MISSES)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        if (!lost.equals(before)) {
            onChange.run();
        }
    }

    private void probe(ClusterStore manager) throws IOException {
        Set<String> alive = gossipMembers.get();
        List<NodeEntry> nodes = manager.read(state -> List.copyOf(state.nodes()));
        Set<String> down = nodes.stream()
                .filter(each -> !each.id().equals(member.node()) && !alive.contains(each.name()))
                .map(NodeEntry::id)
                .collect(Collectors.toSet());
        probes.keySet().retainAll(down);
        long now = host.nanoClock().getAsLong();
        Set<String> due = down.stream().filter(id -> isDue(id, now)).collect(Collectors.toSet());
        if (due.isEmpty()) {
            return;
        }
        List<String> expected = manager.read(state -> nodes.stream()
                .map(NodeEntry::id)
                .filter(id -> !id.equals(member.node()) && !lost.contains(id) && !ExpectedNodes.hasShutDown(state, id))
                .toList());
        var asked = new HashSet<>(due);
        if (!lost.containsAll(due)) {
            expected.stream().filter(id -> !due.contains(id)).limit(WITNESSES).forEach(asked::add);
        }
        Set<String> found = manager.probe(asked);
        long graceNanos = nodes.size() > Roster.LARGE_SWARM ? LARGE_SWARM_GRACE_NANOS : 0;
        if (found.isEmpty() && expected.size() > 1) {
            // A single manager stays the leader when it is cut off, which is likelier than several failures at once.
            Duration period = Heartbeat.gracePeriod(manager.read(ClusterState::heartbeat));
            graceNanos = Math.max(graceNanos, ISOLATED_PERIODS * period.toNanos());
        }
        int weight = manager.unreachableManagers().isEmpty() ? FULL_PROBE_WEIGHT : 1;
        long after = host.nanoClock().getAsLong();
        for (String id : due) {
            Probe before = probes.getOrDefault(id, new Probe(after, 0, after));
            boolean isInGrace = after - before.silentSince() < graceNanos;
            int limit = isInGrace && before.misses() < MAX_MISSES ? MAX_MISSES - 1 : MAX_MISSES;
            probes.put(
                    id,
                    found.contains(id)
                            ? new Probe(after, 0, after)
                            : new Probe(after, Math.min(before.misses() + weight, limit), before.silentSince()));
        }
    }

    /**
     * Returns whether a node is due for a probe. After a missed probe, the node is probed in every round until it
     * responds or is declared lost.
     */
    private boolean isDue(String id, long now) {
        Probe probe = probes.get(id);
        return probe == null
                || probe.misses() > 0 && probe.misses() < MAX_MISSES
                || now - probe.timeNanos() > REPROBE_NANOS;
    }

    @Override
    public void close() {
        loop.stop();
        rounds.close();
    }
}
