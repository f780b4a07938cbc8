package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Detects several running processes with the same node identity, for example because a disk was cloned. A clone takes
 * turns with an older process in polling for assignments. A restart looks different, because the old process never
 * polls again. The oldest process is never taken for a clone, whichever reaches this manager first. Not thread-safe:
 * confined to the manager's thread.
 */
final class CloneDetector {
    /**
     * The number of times that a process must alternate with an older one before it is reported. After a restart, one
     * request from the old process may arrive late, but only clones keep alternating.
     */
    private static final int MAX_ALTERNATIONS = 3;

    /** The number of processes remembered per node. The one that has been silent for longest is forgotten first. */
    private static final int MAX_PROCESSES = 32;

    private final LongSupplier nanoClock;

    /** The processes of each node, keyed by node ID and by incarnation number, in the order of their last polls. */
    private final Map<String, SequencedMap<Long, Poller>> byNode = new HashMap<>();

    private static final class Poller {
        private final long startedAt;
        private boolean hasOlderPolled;
        private int alternations;

        Poller(long startedAt) {
            this.startedAt = startedAt;
        }
    }

    CloneDetector(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Records a node's poll for assignments, and checks whether it comes from a clone.
     *
     * @param incarnation a random number that identifies the polling process
     * @param uptimeNanos the age of that process
     * @return whether the caller has run at the same time as an older process
     */
    boolean isClone(ClusterState state, String node, long incarnation, long uptimeNanos) {
        if (!byNode.containsKey(node)) { // Temporary nodes come and go, each with a new ID.
            byNode.keySet().removeIf(known -> state.node(known).isEmpty());
        }
        SequencedMap<Long, Poller> pollers = byNode.computeIfAbsent(node, _ -> new LinkedHashMap<>());
        Poller caller = pollers.computeIfAbsent(incarnation, _ -> new Poller(nanoClock.getAsLong() - uptimeNanos));
        pollers.putLast(incarnation, caller);
        if (pollers.size() > MAX_PROCESSES) {
            pollers.pollFirstEntry();
        }
        if (caller.hasOlderPolled && caller.alternations < MAX_ALTERNATIONS) {
            caller.hasOlderPolled = false;
            caller.alternations++;
        }
        if (caller.alternations == MAX_ALTERNATIONS) {
            return true; // An exposed clone's polls must not count against a restarted original.
        }
        for (Poller other : pollers.values()) {
            other.hasOlderPolled |= other.startedAt - caller.startedAt > 0;
        }
        return false;
    }
}
