package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects two running processes with the same node identity, for example because a disk was cloned. A clone shows up as
 * two processes that take turns polling for assignments. A restart looks different, because the old process never polls
 * again. Not thread-safe: confined to the manager's thread.
 */
final class CloneDetector {
    /**
     * The number of times that polls must alternate between two processes before a clone is reported. After a restart,
     * one request from the old process may arrive late, but only clones keep alternating.
     */
    private static final int MAX_ALTERNATIONS = 3;

    private final Map<String, Pair> byNode = new HashMap<>();

    /** The incarnation numbers of the last two processes that polled with the same node ID. */
    private static final class Pair {
        private final long first;
        private final long second;
        private long last;
        private int alternations;

        Pair(long first, long second) {
            this.first = first;
            this.second = second;
            this.last = second;
        }
    }

    /**
     * Records a node's poll for assignments, and checks whether it comes from a clone.
     *
     * @param incarnation a random number that identifies the polling process
     * @return whether the caller is a clone of an earlier process that is still running
     */
    boolean isClone(ClusterState state, String node, long incarnation) {
        if (!byNode.containsKey(node)) { // Temporary nodes come and go, each with a new ID.
            byNode.keySet().removeIf(known -> state.node(known).isEmpty());
        }
        Pair pair = byNode.computeIfAbsent(node, _ -> new Pair(incarnation, incarnation));
        if (incarnation != pair.first && incarnation != pair.second) {
            byNode.put(node, new Pair(pair.last, incarnation));
            return false;
        }
        if (incarnation != pair.last) {
            pair.last = incarnation;
            pair.alternations++;
        }
        return pair.alternations >= MAX_ALTERNATIONS && incarnation == pair.second;
    }
}
