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

/** Nodes that wait for news. For the thread that the state belongs to. */
final class Watches {
    private final Function<NodeView, Assignments> news;
    private final Map<String, Watch> waiting = new HashMap<>();

    /** Questions to nodes that go with their next news. */
    private final Map<String, List<byte[]>> errands = new HashMap<>();

    /** How often each node has asked. */
    private final Map<String, Long> asked = new HashMap<>();

    /**
     * The views of nodes that were answered only because another node's allocations changed. They ask again at once, and
     * deriving all their views again would cost time in proportion to nodes times endpoints.
     */
    private final Map<String, NodeView> unchangedViews = new HashMap<>();

    private final AllocationCache cache = new AllocationCache();

    private record Watch(
            NodeView known,
            boolean wantsAllocations,
            Optional<List<NetworkAllocations>> allocations,
            CompletableFuture<Assignments> answer) {}

    /** @param news what a node is told beside its view */
    Watches(Function<NodeView, Assignments> news) {
        this.news = news;
    }

    /**
     * What a node has to know, as soon as that is not what it knows. Fails for a node that this manager has not heard of: one that has just joined asks another manager, or later.
     *
     * @param known {@linkplain Assignments#digest() digest} of what it has; empty: nothing
     * @param wantsAllocations whether the node's version can read allocations
     */
    CompletableFuture<Assignments> next(ClusterState state, String node, byte[] known, boolean wantsAllocations) {
        asked.merge(node, 1L, Long::sum);
        if (state.node(node).isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("this manager does not know node " + node));
        }
        NodeView unchanged = unchangedViews.remove(node);
        NodeView now = unchanged != null ? unchanged : Views.of(state, node);
        Optional<List<NetworkAllocations>> allocations = wantsAllocations ? cache.of(state, now) : Optional.empty();
        if (!Arrays.equals(known, Assignments.digest(now, allocations))) {
            return CompletableFuture.completedFuture(news.apply(now).with(allocations));
        }
        var watch = new Watch(now, wantsAllocations, allocations, new CompletableFuture<>());
        Watch before = waiting.put(node, watch);
        if (before != null) {
            before.answer().cancel(false); // it asks again, as its connection broke
        }
        return watch.answer();
    }

    /** The same for a node of version 0.2.0, which cannot read allocations. */
    CompletableFuture<Assignments> next(ClusterState state, String node, byte[] known) {
        return next(state, node, known, false);
    }

    /** Keeps a question for a node that waits here, and answers the node at once. */
    boolean carry(String node, byte[] errand) {
        if (!waiting.containsKey(node)) {
            return false;
        }
        errands.computeIfAbsent(node, _ -> new ArrayList<>()).add(errand);
        answer(List.of(node));
        return true;
    }

    /** Takes out the questions for a node. */
    List<byte[]> errands(String node) {
        List<byte[]> all = errands.remove(node);
        return all == null ? List.of() : all;
    }

    /** Returns how often these nodes have asked so far. */
    Map<String, Long> asked(Collection<String> nodes) {
        return nodes.stream().collect(Collectors.toMap(node -> node, node -> asked.getOrDefault(node, 0L)));
    }

    /** Answers these nodes with what they know already. Those that are alive ask again at once. */
    void answer(Collection<String> nodes) {
        for (String node : nodes) {
            Watch watch = waiting.remove(node);
            if (watch != null) {
                watch.answer().complete(news.apply(watch.known()).with(watch.allocations()));
            }
        }
    }

    /** Something has changed for these nodes, or may have. */
    void changed(ClusterState state, Predicate<String> concerned) {
        unchangedViews.keySet().removeIf(concerned);
        waiting.entrySet().removeIf(each -> {
            Watch watch = each.getValue();
            if (watch.answer().isDone()) {
                return true; // nobody waits for it
            }
            boolean isConcerned = concerned.test(each.getKey());
            NodeView now = isConcerned ? Views.of(state, each.getKey()) : watch.known();
            Optional<List<NetworkAllocations>> allocations =
                    watch.wantsAllocations() ? cache.of(state, now) : Optional.empty();
            if (now.equals(watch.known()) && allocations.equals(watch.allocations())) {
                return false;
            }
            if (!isConcerned) {
                unchangedViews.put(each.getKey(), now);
            }
            return watch.answer().complete(news.apply(now).with(allocations));
        });
    }
}
