package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Heartbeat;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.swarm.scheduler.TaskKinds;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Tracks the nodes that are down but expected back, so that their tasks are not rescheduled yet: those that have not
 * come up since this manager started, those that have announced a restart, and those whose outage may be short. Not
 * thread-safe.
 */
final class ExpectedNodes {
    /** How long the other nodes have to come up after this manager has started and the swarm has a leader. */
    private static final Duration STARTUP_GRACE = Duration.ofSeconds(45);

    /** How long a node that restarts without stopping its tasks may be down. */
    private static final Duration RESTART_GRACE = Duration.ofSeconds(60);

    private final Host host;
    private final String self;
    private final Supplier<Set<String>> gossipMembers;
    private final long startedMillis;
    private final Set<String> arrived = new HashSet<>();

    /** When each lost node was first seen lost, on the monotonic clock, keyed by node ID. */
    private final Map<String, Long> lostSince = new HashMap<>();

    private boolean hasBegun;
    private long beganAt;

    /**
     * Creates the tracker when this node starts.
     *
     * @param self this node's ID
     * @param gossipMembers supplies the names of the nodes that gossip reports up
     */
    ExpectedNodes(Host host, String self, Supplier<Set<String>> gossipMembers) {
        this.host = host;
        this.self = self;
        this.gossipMembers = gossipMembers;
        this.startedMillis = host.clock().millis();
    }

    /** Records which nodes have come up. Every manager calls this while it knows a leader, since it may be the next. */
    Set<String> awaited(ClusterState state) {
        long now = host.nanoClock().getAsLong();
        if (!hasBegun) {
            hasBegun = true;
            beganAt = now;
        }
        if (now - beganAt >= STARTUP_GRACE.toNanos()) {
            arrived.clear();
            return Set.of();
        }
        Set<String> alive = gossipMembers.get();
        var missing = new HashSet<String>();
        for (NodeEntry node : state.nodes()) {
            NodeCapacity capacity = state.capacities().get(node.id());
            if (capacity == null || node.sinceMillis() >= startedMillis || arrived.contains(node.id())) {
                continue;
            }
            if ((node.id().equals(self) || alive.contains(node.name())) && !TaskKinds.isShutDown(capacity)) {
                arrived.add(node.id());
            } else if (node.availability() != Availability.DRAIN) {
                missing.add(node.id());
            }
        }
        return Collections.unmodifiableSet(missing);
    }

    /** Returns the nodes that have announced a restart. */
    static Set<String> restarting(ClusterState state) {
        return state.capacities().entrySet().stream()
                .filter(node -> node.getValue().kinds().contains(TaskKinds.RESTARTING))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns the lost nodes whose grace period is over. */
    Set<String> overdue(ClusterState state, Set<String> lost, Set<String> restarting) {
        long now = host.nanoClock().getAsLong();
        lostSince.keySet().retainAll(lost);
        var overdue = new HashSet<String>();
        for (String node : lost) {
            Duration grace = gracePeriod(state, node, restarting.contains(node));
            if (now - lostSince.computeIfAbsent(node, _ -> now) >= grace.toNanos()) {
                overdue.add(node);
            }
        }
        return overdue;
    }

    private static Duration gracePeriod(ClusterState state, String node, boolean isRestarting) {
        Duration usual = Heartbeat.gracePeriod(state.heartbeat());
        if (isRestarting) {
            return usual.compareTo(RESTART_GRACE) > 0 ? usual : RESTART_GRACE;
        }
        return hasShutDown(state, node) ? Duration.ZERO : usual;
    }

    /** Returns whether a node has announced its shutdown, which proves that its silence is no outage. */
    static boolean hasShutDown(ClusterState state, String node) {
        NodeCapacity capacity = state.capacities().get(node);
        return capacity != null && TaskKinds.isShutDown(capacity);
    }

    /** Forgets the grace periods, because this node is not the leader. */
    void reset() {
        lostSince.clear();
    }
}
