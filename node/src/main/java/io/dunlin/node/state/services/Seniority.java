package io.dunlin.node.state.services;

import io.dunlin.gossip.Row;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Places this node among those of a network, which all nodes order alike by their start times.
 *
 * @param generation the generation of this node's rows
 * @param attached one row of each node that is attached to the network
 * @param liveness selects the nodes that are not suspected. A newcomer may not receive the rows of a suspected one
 */
public record Seniority(String self, long generation, Collection<Row> attached, Predicate<String> liveness) {
    boolean isAlive(String node) {
        return liveness.test(node);
    }

    /** Returns whether the row's owner has been running for longer than this node. */
    boolean isSenior(Row row) {
        return row.generation() == generation ? row.owner().compareTo(self) < 0 : row.generation() < generation;
    }

    /** Returns the live nodes that have been running for longer than this one, the longest-running first. */
    public List<String> seniors() {
        return attached.stream()
                .filter(row -> isSenior(row) && isAlive(row.owner()))
                .sorted(Comparator.comparingLong(Row::generation).thenComparing(Row::owner))
                .map(Row::owner)
                .toList();
    }

    /** Counts the live nodes that have been running for longer than this one, up to a limit. */
    public long rank(long limit) {
        return attached.stream()
                .filter(row -> isSenior(row) && isAlive(row.owner()))
                .limit(limit)
                .count();
    }
}
