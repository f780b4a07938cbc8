package io.dunlin.cluster.manager;

import java.util.HashMap;
import java.util.Map;

/**
 * Detects a node that runs twice, for example because its disk was cloned. Two clones poll alternately, whereas after a
 * restart the earlier process never polls again. Not thread-safe: confined to the manager's thread.
 */
final class CloneDetector {
    /**
     * The number of alternations that prove a clone. A request of an earlier process may arrive late once, but clones
     * keep alternating.
     */
    private static final int MAX_ALTERNATIONS = 3;

    private final Map<String, Pair> byNode = new HashMap<>();

    /** The two most recent incarnations of a node. */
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
     * Records a poll.
     *
     * @param incarnation the incarnation, a number that each process chooses at random
     * @return whether the caller is a clone of an earlier process that is still running
     */
    boolean isClone(String node, long incarnation) {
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
