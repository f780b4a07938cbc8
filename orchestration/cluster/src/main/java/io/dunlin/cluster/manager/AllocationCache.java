package io.dunlin.cluster.manager;

import io.dunlin.cluster.manager.NetworkAllocations.Entry;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.ipam.Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Caches the {@link NetworkAllocations} derived from the cluster state. Each network's allocations are computed at most
 * once per state change, regardless of how many nodes watch the network. Not thread-safe: confined to the thread that
 * owns the cluster state.
 */
final class AllocationCache {
    /** The minimum state format level at which managers publish address allocations to the nodes. */
    static final int LEVEL = 6;

    private final Map<String, Cached> byNetwork = new HashMap<>();

    private @Nullable ClusterState seen;
    private long seenChanges;

    /**
     * Incremented whenever the cluster state changes, so that each network's cached allocations are revalidated once
     * per change.
     */
    private long epoch;

    private boolean isPublished;
    private Roster roster = Roster.EMPTY;

    /**
     * The names of the services that have tasks, keyed by network ID and then node ID. Computed lazily after each state
     * change.
     */
    private @Nullable Map<String, Map<String, Set<String>>> tasks;

    /**
     * The inputs from which a network's allocations are computed. Comparing the inputs is much cheaper than rehashing
     * the shards.
     */
    private record Source(List<ClusterState.Attached> endpoints, Map<String, Set<String>> servicesByNode) {}

    private record Cached(long epoch, Source source, NetworkAllocations allocations) {}

    /**
     * Returns the address allocations for each network that is visible to a node. Returns empty if any manager runs a
     * version that does not publish allocations. Otherwise, a node polling that manager would miss allocation updates
     * and reject valid endpoints.
     */
    Optional<List<NetworkAllocations>> of(ClusterState state, NodeView view) {
        advanceTo(state);
        return isPublished
                ? Optional.of(view.networks().stream()
                        .map(network -> of(state, network))
                        .toList())
                : Optional.empty();
    }

    /** Returns the roster, which nodes receive together with their allocations. */
    Roster roster(ClusterState state) {
        advanceTo(state);
        return roster;
    }

    // Installing a snapshot replaces the state object and resets its change counter.
    @SuppressWarnings("ReferenceEquality")
    private void advanceTo(ClusterState state) {
        if (state == seen && state.changes() == seenChanges) {
            return;
        }
        seen = state;
        seenChanges = state.changes();
        epoch++;
        tasks = null;
        roster = roster.update(state.nodes());
        isPublished = state.nodes().stream().allMatch(node -> node.role() != Role.MANAGER || node.level() >= LEVEL);
        byNetwork
                .keySet()
                .retainAll(state.networks().stream().map(NetworkEntry::id).collect(Collectors.toSet()));
    }

    private NetworkAllocations of(ClusterState state, NetworkEntry network) {
        Cached cached = byNetwork.get(network.id());
        if (cached != null && cached.epoch() == epoch) {
            return cached.allocations();
        }
        var source = new Source(
                state.attached(network.id()),
                network.isAttachable() ? Map.of() : tasks(state).getOrDefault(network.id(), Map.of()));
        NetworkAllocations allocations = cached != null && cached.source().equals(source)
                ? cached.allocations()
                : NetworkAllocations.of(network.id(), entries(state, source));
        byNetwork.put(network.id(), new Cached(epoch, source, allocations));
        return allocations;
    }

    private static Collection<Entry> entries(ClusterState state, Source source) {
        var addresses = new TreeMap<String, List<Address>>();
        for (ClusterState.Attached endpoint : source.endpoints()) {
            addresses.computeIfAbsent(endpoint.node(), _ -> new ArrayList<>()).addAll(endpoint.addresses());
        }
        var entries = new ArrayList<Entry>();
        addresses.forEach((node, all) -> state.node(node)
                .map(NodeEntry::name)
                .ifPresent(name -> entries.add(
                        new Entry(name, all, List.copyOf(source.servicesByNode().getOrDefault(node, Set.of()))))));
        return entries;
    }

    /**
     * Returns the names of the services that have tasks, keyed by network ID and then node ID. Tasks that are shutting
     * down are included, because their connections are still draining.
     */
    private Map<String, Map<String, Set<String>>> tasks(ClusterState state) {
        if (tasks == null) {
            Map<String, ServiceEntry> services =
                    state.services().stream().collect(Collectors.toMap(ServiceEntry::id, service -> service));
            var all = new HashMap<String, Map<String, Set<String>>>();
            for (TaskEntry task : state.tasks()) {
                ServiceEntry service = services.get(task.service());
                if (service != null) {
                    for (String network : state.networksOf(task)) {
                        all.computeIfAbsent(network, _ -> new HashMap<>())
                                .computeIfAbsent(task.node(), _ -> new TreeSet<>())
                                .add(service.name());
                    }
                }
            }
            tasks = all;
        }
        return tasks;
    }
}
