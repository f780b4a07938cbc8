package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Views;
import java.io.IOException;
import java.util.ArrayList;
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

    /** The views that no change has affected since they were computed, keyed by node ID. */
    private final Map<String, NodeView> views = new HashMap<>();

    /** The latest update for each node, keyed by node ID. */
    private final Map<String, Sent> sent = new HashMap<>();

    private final AllocationCache cache;
    private final UpdatePacer pacer;
    private long lastVersion;

    private record Watch(Assignments known, CompletableFuture<Assignments> response) {}

    private record Sent(long version, Assignments assignments) {}

    /**
     * Creates an instance with no pending long-poll requests.
     *
     * @param assignments builds a node's assignments from its view
     * @param versionSeed a random number, which keeps this instance's versions apart from those of any other
     */
    Watches(Function<NodeView, Assignments> assignments, TaskHostnames hostnames, UpdatePacer pacer, long versionSeed) {
        this.assignments = assignments;
        this.cache = new AllocationCache(hostnames);
        this.pacer = pacer;
        this.lastVersion = versionSeed >>> 2;
    }

    /**
     * Returns a future that completes as soon as a node's assignments differ from those of the given version. The update
     * is a delta if that version is the last one that this manager has sent to the node. The future fails if this manager
     * does not know the node yet; a node that has just joined then retries or tries another manager.
     */
    CompletableFuture<VersionedUpdate> nextUpdate(ClusterState state, String node, long version) {
        if (!beginPoll(state, node)) {
            return CompletableFuture.failedFuture(new IOException("this manager does not know node " + node));
        }
        Optional<Assignments> base = Optional.ofNullable(sent.get(node))
                .filter(last -> last.version() == version)
                .map(Sent::assignments);
        var response = new CompletableFuture<Assignments>();
        if (base.isEmpty()) {
            response.complete(current(state, node));
        } else {
            var watch = new Watch(base.get(), response);
            if (pacer.isRoundPending() || !completeIfChanged(state, node, watch)) {
                waiting.put(node, watch);
            }
        }
        // Only the manager's thread completes the response, so this also runs there.
        return response.thenApply(now -> {
            sent.put(node, new Sent(++lastVersion, now));
            return new VersionedUpdate(lastVersion, base, now);
        });
    }

    /** Counts a poll and completes the node's previous one. Returns false if the node is unknown. */
    private boolean beginPoll(ClusterState state, String node) {
        pollCounts.merge(node, 1L, Long::sum);
        Watch before = waiting.remove(node);
        if (before != null) {
            // Unless that poll has timed out or lost its connection, the node has a clone. An error would send the
            // other process to another manager, and the CloneDetector must see both. Its verdict ends their exchange.
            before.response().complete(before.known());
            views.remove(node);
        }
        return state.node(node).isPresent();
    }

    private NodeView view(ClusterState state, String node) {
        return views.computeIfAbsent(node, _ -> Views.of(state, node));
    }

    private Assignments current(ClusterState state, String node) {
        NodeView view = view(state, node);
        return assignments.apply(view).with(cache.of(state, view)).with(cache.roster(state));
    }

    private boolean completeIfChanged(ClusterState state, String node, Watch watch) {
        Assignments known = watch.known();
        NodeView view = view(state, node);
        if (view.equals(known.view())
                && Optional.of(cache.of(state, view)).equals(known.allocations())
                && Optional.of(cache.roster(state)).equals(known.roster())) {
            return false;
        }
        watch.response().complete(current(state, node));
        return true;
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
                watch.response().complete(watch.known());
            }
        }
    }

    /**
     * Completes the pending long-poll requests for nodes whose assignments have changed, now or in the next
     * {@linkplain UpdatePacer round}. The predicate matches the nodes that the state change may affect.
     */
    void changed(ClusterState state, Predicate<String> affected) {
        views.keySet().removeIf(affected);
        pacer.changed(state, () -> runRound(state));
    }

    private void runRound(ClusterState state) {
        // A response that is already done has been cancelled, or has timed out.
        waiting.entrySet()
                .removeIf(each -> each.getValue().response().isDone()
                        || completeIfChanged(state, each.getKey(), each.getValue()));
        for (Map<String, ?> byNode : List.of(views, sent, pollCounts, queries)) {
            byNode.keySet().removeIf(node -> state.node(node).isEmpty());
        }
    }
}
