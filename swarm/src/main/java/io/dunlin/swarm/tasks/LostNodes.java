package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Detects the nodes whose tasks must be rescheduled. A node is lost only if gossip reports it down and no manager has
 * contact with it either: one of the two signals may be a partial network failure, during which the node's tasks keep
 * working. Runs on its own thread, because a probe blocks.
 */
final class LostNodes implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * The interval at which a node that gossip reports down is probed again once it has been found alive or lost, in
     * nanoseconds.
     */
    private static final long REPROBE_NANOS = Duration.ofSeconds(2).toNanos();

    /** The number of consecutive missed probes after which a node is lost. */
    private static final int MAX_MISSES = 6;

    /**
     * The weight of a missed probe in which all managers took part. While a manager is unreachable, a live node may
     * still be waiting for that manager, so more probes are needed.
     */
    private static final int FULL_PROBE_WEIGHT = 3;

    /** The number of consecutive failed rounds before the failure is reported. A leader election causes fewer. */
    private static final int FAILURES_BEFORE_REPORT = 25;

    private static final String PROBING = "cannot determine which nodes are down";

    private final ClusterMember member;
    private final Host host;
    private final Supplier<Set<String>> gossipMembers;
    private final FailureLog failureLog;
    private final Thread thread;
    private volatile Set<String> lost = Set.of();

    /** The probe state of each node that gossip reports down, by node id. Confined to the detector's thread. */
    private final Map<String, Probe> probes = new HashMap<>();

    private int failures; // confined to the detector's thread

    private record Probe(long at, int misses) {}

    /**
     * Creates the detector, which does nothing before {@link #start}.
     *
     * @param gossipMembers supplies the names of the nodes that gossip reports up
     */
    LostNodes(ClusterMember member, Host host, Supplier<Set<String>> gossipMembers, FailureLog failureLog) {
        this.failureLog = failureLog;
        this.member = member;
        this.host = host;
        this.gossipMembers = gossipMembers;
        this.thread = Thread.ofVirtual().name("dunlin-lost-nodes").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Returns the ids of the lost nodes. */
    Set<String> now() {
        return lost;
    }

    private void run() {
        try {
            while (true) {
                runRound();
                host.pause(POLL_INTERVAL);
            }
        } catch (InterruptedIOException e) {
            // The detector was closed.
        }
    }

    /** Probes the nodes that are due, and updates the set of lost nodes. */
    void runRound() {
        try {
            Optional<? extends ClusterStore> manager =
                    member.manager().filter(each -> each.leader().equals(Optional.of(member.node())));
            if (manager.isPresent() && manager.get().read(ClusterState::runsTasks)) {
                probe(manager.get());
            } else {
                probes.clear();
            }
            failures = 0;
            failureLog.clear(PROBING);
        } catch (IOException | RuntimeException | Error e) {
            // The previous result stays valid until the next round.
            if (++failures >= FAILURES_BEFORE_REPORT && !Thread.currentThread().isInterrupted()) {
                failureLog.raise(PROBING, e);
            }
        }
        lost = probes.entrySet().stream()
                .filter(each -> each.getValue().misses() >= MAX_MISSES)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private void probe(ClusterStore manager) throws IOException {
        Set<String> alive = gossipMembers.get();
        Set<String> down = manager.read(state -> List.copyOf(state.nodes())).stream()
                .filter(each -> !each.id().equals(member.node()) && !alive.contains(each.name()))
                .map(NodeEntry::id)
                .collect(Collectors.toSet());
        probes.keySet().retainAll(down);
        long now = host.nanoClock().getAsLong();
        Set<String> due = down.stream().filter(id -> isDue(id, now)).collect(Collectors.toSet());
        if (due.isEmpty()) {
            return;
        }
        Set<String> found = manager.probe(due);
        int weight = manager.unreachableManagers().isEmpty() ? FULL_PROBE_WEIGHT : 1;
        long after = host.nanoClock().getAsLong();
        for (String id : due) {
            Probe before = probes.getOrDefault(id, new Probe(after, 0));
            probes.put(id, new Probe(after, found.contains(id) ? 0 : before.misses() + weight));
        }
    }

    /**
     * Returns whether a node is due for a probe. After a miss it is probed in every round, until it answers or counts
     * as lost.
     */
    private boolean isDue(String id, long now) {
        Probe probe = probes.get(id);
        return probe == null || probe.misses() > 0 && probe.misses() < MAX_MISSES || now - probe.at() > REPROBE_NANOS;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
