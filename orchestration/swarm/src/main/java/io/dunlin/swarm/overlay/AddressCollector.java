package io.dunlin.swarm.overlay;

import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.swarm.overlay.AddressRequestQueue.Endpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Releases this node's address allocations that have no owner. Such allocations remain after a crash, a restore from a
 * backup, or a request that was committed after its caller had given up. Thread-safe. An allocation is owned by:
 * <ul>
 *   <li>the endpoint or reservation that has asked for it, until that is detached or its network is closed;
 *   <li>the previous run of the node, for {@link #RESTART_GRACE}, so that its workloads can reattach. This ends earlier
 *       for the allocation of a task that is no longer on this node.
 * </ul>
 */
final class AddressCollector {
    /** The time between two rounds. */
    static final Duration INTERVAL = Duration.ofSeconds(30);

    static final Duration RESTART_GRACE = Duration.ofHours(1);

    private static final PrintableLog LOG = PrintableLog.of(AddressCollector.class);

    private final AddressRequestQueue requests;
    private final Set<Endpoint> owned = new HashSet<>();

    /** The allocations of the previous run, each with the short ID of its task if it has one. */
    private final Map<Endpoint, Optional<String>> inherited = new HashMap<>();

    /** The allocations that had no owner in the last round. */
    private Set<Endpoint> suspects = Set.of();

    private boolean hasInherited;
    private long rounds;
    private long collected;

    AddressCollector(AddressRequestQueue requests) {
        this.requests = requests;
    }

    /** Takes over the allocations in the node's first view. Later views are ignored. */
    synchronized void inherit(NodeView view) {
        if (hasInherited) {
            return;
        }
        hasInherited = true;
        Set<String> tasks = view.tasks().orElse(List.of()).stream()
                .map(task -> TaskEntry.shortId(task.id()))
                .collect(Collectors.toSet());
        Set<String> onlyForTasks = view.networks().stream()
                .filter(network -> !network.isAttachable())
                .map(NetworkEntry::id)
                .collect(Collectors.toSet());
        for (NodeView.Endpoint each : view.endpoints()) {
            int dot = each.name().lastIndexOf('.');
            String suffix = each.name().substring(dot + 1);
            // The task itself is missing from the view if the previous run crashed just after it had ended.
            boolean isOfTask = dot > 0 && (tasks.contains(suffix) || onlyForTasks.contains(each.network()));
            inherited.put(new Endpoint(each.network(), each.name()), isOfTask ? Optional.of(suffix) : Optional.empty());
        }
    }

    /** Records that an allocation has an owner. Returns false if it already had one in this run of the node. */
    synchronized boolean own(Endpoint endpoint) {
        return owned.add(endpoint);
    }

    /** Releases an allocation on behalf of its owner. */
    synchronized void release(Endpoint endpoint) {
        owned.remove(endpoint);
        inherited.remove(endpoint);
        requests.put(endpoint, List.of());
    }

    /**
     * Undoes {@link #own} after a failed request. An inherited allocation is kept for the workload's next attempt.
     *
     * @param mayBeCommitted whether the managers may have allocated addresses in spite of the failure
     */
    synchronized void abandon(Endpoint endpoint, boolean mayBeCommitted) {
        owned.remove(endpoint);
        if (mayBeCommitted && !inherited.containsKey(endpoint)) {
            release(endpoint);
        }
    }

    /** Forgets the owners in the network with the given ID, because they can release nothing once it is closed. */
    synchronized void onClosed(String network) {
        owned.removeIf(endpoint -> endpoint.network().equals(network));
    }

    /**
     * Runs one round. An allocation must lack an owner in two consecutive rounds, because the view may not show its
     * release yet.
     */
    synchronized void collect(NodeView view) {
        if (++rounds >= RESTART_GRACE.dividedBy(INTERVAL)) {
            inherited.clear();
        }
        Set<String> tasks = view.tasks().orElse(List.of()).stream()
                .filter(task -> !task.isComplete())
                .map(task -> TaskEntry.shortId(task.id()))
                .collect(Collectors.toSet());
        inherited.values().removeIf(task -> task.isPresent() && !tasks.contains(task.get()));
        var unowned = new HashSet<Endpoint>();
        for (NodeView.Endpoint each : view.endpoints()) {
            var endpoint = new Endpoint(each.network(), each.name());
            if (owned.contains(endpoint) || inherited.containsKey(endpoint) || requests.isPending(endpoint)) {
                continue;
            }
            if (suspects.contains(endpoint)) {
                collected++;
                release(endpoint);
                LOG.info("releasing the addresses {} of endpoint {}, which is gone", each.addresses(), each.name());
            } else {
                unowned.add(endpoint);
            }
        }
        suspects = unowned;
    }

    /** Returns the number of allocations that have been released because they had no owner. */
    synchronized long collected() {
        return collected;
    }
}
