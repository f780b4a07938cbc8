package io.dunlin.cluster.manager;

import io.dunlin.cluster.manager.NetworkAllocations.Entry;
import io.dunlin.cluster.manager.NetworkAllocations.Reservation;
import io.dunlin.cluster.manager.NetworkAllocations.TaskService;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Scope;
import io.dunlin.cluster.state.TokenEntry;
import io.dunlin.ipam.Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the {@link NetworkAllocations} derived from the cluster state. Each network's allocations are computed at most
 * once per state change, regardless of how many nodes watch the network. Not thread-safe: confined to the thread that
 * owns the cluster state.
 */
final class AllocationCache {
    private final TaskHostnames hostnames;
    private final Map<String, Cached> byNetwork = new HashMap<>();

    private @Nullable ClusterState seen;
    private long seenChanges;

    /**
     * Incremented whenever the cluster state changes, so that each network's cached allocations are revalidated once
     * per change.
     */
    private long epoch;

    private Roster roster = Roster.EMPTY;

    /** The tasks as of {@link #tasksEpoch}. They are updated when they are first needed after a state change. */
    private TaskGrants tasks = TaskGrants.NONE;

    private long tasksEpoch;

    /**
     * The inputs from which a network's allocations are computed. Comparing the inputs is much cheaper than rehashing
     * the shards.
     */
    private record Source(
            List<ClusterState.Attached> endpoints,
            Map<String, List<TaskGrants.Candidate>> tasksByNode,
            List<TaskService> taskServices,
            Map<String, String> tokensByNode,
            List<TokenEntry> reserving) {}

    private record Cached(long epoch, Source source, NetworkAllocations allocations) {}

    AllocationCache(TaskHostnames hostnames) {
        this.hostnames = hostnames;
    }

    /** Returns the address allocations for each network that is visible to a node. */
    List<NetworkAllocations> of(ClusterState state, NodeView view) {
        advanceTo(state);
        return view.networks().stream().map(network -> of(state, network)).toList();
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
        roster = roster.update(state.nodes());
        Set<String> networks = state.networks().stream().map(NetworkEntry::id).collect(Collectors.toSet());
        byNetwork.keySet().retainAll(networks);
    }

    private NetworkAllocations of(ClusterState state, NetworkEntry network) {
        Cached cached = byNetwork.get(network.id());
        if (cached != null && cached.epoch() == epoch) {
            return cached.allocations();
        }
        if (tasksEpoch != epoch) {
            tasks = tasks.update(state, hostnames);
            tasksEpoch = epoch;
        }
        var source = new Source(
                state.attached(network.id()),
                tasks.in(network.id()),
                network.isAttachable() ? tasks.servicesIn(state, network.id()) : List.of(),
                state.tokens().holders(),
                state.tokens().reservingIn(network.name()));
        NetworkAllocations allocations = cached != null && cached.source().equals(source)
                ? cached.allocations()
                : NetworkAllocations.of(
                        network.id(), entries(state, source), source.taskServices(), reservations(state, source));
        byNetwork.put(network.id(), new Cached(epoch, source, allocations));
        return allocations;
    }

    private static List<Reservation> reservations(ClusterState state, Source source) {
        if (source.reserving().isEmpty()) {
            return List.of();
        }
        var tokensByName = new TreeMap<String, TokenEntry>();
        source.endpoints().stream()
                .flatMap(endpoint -> state.node(endpoint.node()).stream())
                .forEach(node ->
                        state.tokens().ofNode(node.id()).ifPresent(token -> tokensByName.put(node.name(), token)));
        return source.reserving().stream()
                .map(token -> new Reservation(
                        token.names(),
                        nodesWith(tokensByName, each -> each.id().equals(token.id())),
                        nodesWith(tokensByName, token::lendsNamesTo)))
                .toList();
    }

    private static List<String> nodesWith(Map<String, TokenEntry> tokensByName, Predicate<TokenEntry> isSelected) {
        return tokensByName.entrySet().stream()
                .filter(node -> isSelected.test(node.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Collection<Entry> entries(ClusterState state, Source source) {
        var byNode = new TreeMap<String, List<ClusterState.Attached>>();
        for (ClusterState.Attached endpoint : source.endpoints()) {
            byNode.computeIfAbsent(endpoint.node(), _ -> new ArrayList<>()).add(endpoint);
        }
        var entries = new ArrayList<Entry>();
        byNode.forEach((id, endpoints) -> state.node(id).ifPresent(node -> {
            List<TaskGrants.Candidate> tasks = source.tasksByNode().getOrDefault(id, List.of());
            Optional<Grants> grants = Optional.of(grants(state, node, endpoints, tasks));
            entries.add(new Entry(node.name(), addresses(endpoints.stream()), List.of(), grants));
        }));
        return entries;
    }

    private static Grants grants(
            ClusterState state,
            NodeEntry node,
            List<ClusterState.Attached> endpoints,
            List<TaskGrants.Candidate> tasks) {
        Optional<Scope> scope = state.scope(node.id());
        // An ingress endpoint matches the rule "outside", which no scope grants.
        List<Address> ingress = addresses(endpoints.stream()
                .filter(each -> scope.isEmpty() && each.endpoint().equals(node.ingressEndpoint())));
        return new Grants(TaskGrants.bind(tasks, endpoints), ingress, scope);
    }

    private static List<Address> addresses(Stream<ClusterState.Attached> endpoints) {
        return endpoints.flatMap(each -> each.addresses().stream()).toList();
    }
}
