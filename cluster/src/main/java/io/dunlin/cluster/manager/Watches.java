package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Views;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Holds the pending long-poll requests in which nodes wait for changes to their assignments. Not thread-safe: confined
 * to the manager's thread.
 */
final class Watches {
    private final Function<NodeView, Assignments> assignments;
    private final Map<String, Watch> waiting = new HashMap<>();

    /** The queries to deliver with each node's next response, keyed by node ID. */
    private final Map<String, List<byte[]>> queries = new HashMap<>();

    /** The number of long-poll requests received from each node, keyed by node ID. */
    private final Map<String, Long> pollCounts = new HashMap<>();

    /**
     * Cached node views, keyed by node ID. A view is cached when a long poll completes only because another node's
     * allocations changed. The polling nodes poll again immediately, and recomputing all of their views would take
     * O(nodes × endpoints) time.
     */
    private final Map<String, NodeView> unchangedViews = new HashMap<>();

    private final AllocationCache cache = new AllocationCache();

    private record Watch(
            NodeView known,
            boolean wantsAllocations,
            Optional<List<NetworkAllocations>> allocations,
            Roster roster,
            CompletableFuture<Assignments> response) {}

    /**
     * Creates an instance with no pending long-poll requests.
     *
     * @param assignments builds a node's assignments from its view
     */
    Watches(Function<NodeView, Assignments> assignments) {
        this.assignments = assignments;
    }

    /**
     * Returns a future that completes with a node's assignments as soon as they differ from the node's current
     * assignments. The future fails if this manager does not know the node yet; a node that has just joined then
     * retries or tries another manager.
     *
     * @param known the {@linkplain Assignments#digest() digest} of the node's current assignments; empty if it has none
     * @param wantsAllocations whether the node's version supports address allocations
     */
    CompletableFuture<Assignments> next(ClusterState state, String node, byte[] known, boolean wantsAllocations) {
        pollCounts.merge(node, 1L, Long::sum);
        if (state.node(node).isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("this manager does not know node " + node));
        }
        NodeView unchanged = unchangedViews.remove(node);
        NodeView current = unchanged != null ? unchanged : Views.of(state, node);
        Optional<List<NetworkAllocations>> allocations = wantsAllocations ? cache.of(state, current) : Optional.empty();
        Roster roster = cache.roster(state);
        if (!Arrays.equals(known, Assignments.digest(current, allocations, Optional.of(roster)))) {
            return CompletableFuture.completedFuture(
                    assignments.apply(current).with(allocations).with(roster));
        }
        var watch = new Watch(current, wantsAllocations, allocations, roster, new CompletableFuture<>());
        Watch before = waiting.put(node, watch);
        if (before != null) {
            before.response().cancel(false); // The node is polling again because its connection broke.
        }
        return watch.response();
    }

    /** Like the four-argument overload, but omits address allocations, which version 0.2.0 nodes cannot decode. */
    CompletableFuture<Assignments> next(ClusterState state, String node, byte[] known) {
        return next(state, node, known, false);
    }

    /**
     * Queues a query for a node and immediately completes the node's pending long-poll request. Returns false if the
     * node is not polling this manager.
     */
    boolean deliver(String node, byte[] query) {
        if (!waiting.containsKey(node)) {
            return false;
        }
        queries.computeIfAbsent(node, _ -> new ArrayList<>()).add(query);
        completePolls(List.of(node));
        return true;
    }

    /** Removes and returns the queued queries for a node. */
    List<byte[]> queries(String node) {
        List<byte[]> all = queries.remove(node);
        return all == null ? List.of() : all;
    }

    /** Returns the number of long-poll requests received from each of the given nodes. */
    Map<String, Long> pollCounts(Collection<String> nodes) {
        return nodes.stream().collect(Collectors.toMap(node -> node, node -> pollCounts.getOrDefault(node, 0L)));
    }

    /**
     * Completes the pending long-poll requests of the given nodes with their unchanged assignments. Live nodes poll
     * again immediately.
     */
    void completePolls(Collection<String> nodes) {
        for (String node : nodes) {
            Watch watch = waiting.remove(node);
            if (watch != null) {
                watch.response()
                        .complete(assignments
                                .apply(watch.known())
                                .with(watch.allocations())
                                .with(watch.roster()));
            }
        }
    }

    /**
     * Completes the pending long-poll requests for nodes whose assignments have changed. The predicate matches the
     * nodes that the state change may affect.
     */
    void changed(ClusterState state, Predicate<String> affected) {
        unchangedViews.keySet().removeIf(affected);
        waiting.entrySet().removeIf(each -> {
            Watch watch = each.getValue();
            if (watch.response().isDone()) {
                return true; // The poll was cancelled or has timed out.
            }
            boolean isAffected = affected.test(each.getKey());
            NodeView current = isAffected ? Views.of(state, each.getKey()) : watch.known();
            Optional<List<NetworkAllocations>> allocations =
                    watch.wantsAllocations() ? cache.of(state, current) : Optional.empty();
            Roster roster = cache.roster(state);
            boolean hasRoster = allocations.isEmpty() || roster.equals(watch.roster());
            if (current.equals(watch.known()) && allocations.equals(watch.allocations()) && hasRoster) {
                return false;
            }
            if (!isAffected) {
                unchangedViews.put(each.getKey(), current);
            }
            return watch.response()
                    .complete(assignments.apply(current).with(allocations).with(roster));
        });
    }
}
