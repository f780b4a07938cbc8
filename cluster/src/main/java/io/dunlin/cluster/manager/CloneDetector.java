package io.dunlin.cluster.manager;

import java.util.HashMap;
import java.util.Map;

/**
 * Finds nodes that run twice, as where one's disk was copied: two processes ask in turn then, while after a restart the earlier one never asks again. For the thread that the
 * state belongs to.
 */
final class CloneDetector {
    /** A question of an earlier life may arrive late once. Two processes come back again and again. */
    private static final int RETURNS = 3;

    private final Map<String, Pair> byNode = new HashMap<>();

    /** The last two lives of a node. */
    private static final class Pair {
        private final long first;
        private final long second;
        private long last;
        private int returns;

        Pair(long first, long second) {
            this.first = first;
            this.second = second;
            this.last = second;
        }
    }

    /**
     * Takes note of a question.
     *
     * @param life a number that each process chooses at random
     * @return whether another process with the node's files was there earlier, and still is
     */
    boolean isCopy(String node, long life) {
        Pair pair = byNode.computeIfAbsent(node, _ -> new Pair(life, life));
        if (life != pair.first && life != pair.second) {
            byNode.put(node, new Pair(pair.last, life));
            return false;
        }
        if (life != pair.last) {
            pair.last = life;
            pair.returns++;
        }
        return pair.returns >= RETURNS && life == pair.second;
    }
}
