package io.dunlin.node.network.events;

import io.dunlin.node.ClusterListener;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.ServiceMember;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The difference between two states of the other nodes, their endpoints, and the members of services. It has at most one entry for
 * each node, endpoint and service of those two states, however many changes lie between them, and for each local endpoint that has been refused. Not thread-safe.
 */
final class ClusterDiff {
    private final Map<String, Change<NodeState>> nodes = new LinkedHashMap<>();
    private final Map<EndpointId, Change<EndpointState>> endpoints = new LinkedHashMap<>();
    private final Map<EndpointId, Refusal> refusals = new LinkedHashMap<>();
    private final Map<ServiceId, Change<List<ServiceMember>>> services = new LinkedHashMap<>();

    /** The state of a node. Each run of a node has another gossip generation. */
    record NodeState(long generation, boolean hasFailed) {}

    record EndpointId(String network, String node, String name) {}

    record ServiceId(String network, String service) {}

    /** The state of an endpoint, with the generation of the run that has announced it. */
    record EndpointState(long generation, PeerEndpoint endpoint) {}

    /** Two different values, of which null means absent. */
    private record Change<T>(@Nullable T before, @Nullable T now) {}

    void putNode(String name, @Nullable NodeState before, @Nullable NodeState now) {
        put(nodes, name, before, now);
    }

    void putEndpoint(EndpointId id, @Nullable EndpointState before, @Nullable EndpointState now) {
        put(endpoints, id, before, now);
    }

    void putMembers(ServiceId id, List<ServiceMember> before, List<ServiceMember> now) {
        put(services, id, before.isEmpty() ? null : before, now.isEmpty() ? null : now);
    }

    void putRefusal(Refusal refusal) {
        refusals.put(new EndpointId(refusal.network(), "", refusal.endpoint()), refusal);
    }

    /** Extends this difference by the one that follows it. */
    void append(ClusterDiff later) {
        later.nodes.forEach((name, change) -> put(nodes, name, change.before(), change.now()));
        later.endpoints.forEach((id, change) -> put(endpoints, id, change.before(), change.now()));
        refusals.putAll(later.refusals);
        later.services.forEach((id, change) -> put(services, id, change.before(), change.now()));
    }

    private static <K, T> void put(Map<K, Change<T>> changes, K key, @Nullable T before, @Nullable T now) {
        Change<T> earlier = changes.get(key);
        T first = earlier == null ? before : earlier.before();
        if (Objects.equals(first, now)) {
            changes.remove(key);
        } else {
            changes.put(key, new Change<>(first, now));
        }
    }

    /** Returns the number of changes. Each member of a changed service counts too, because it takes memory. */
    int size() {
        int size = nodes.size() + endpoints.size() + refusals.size();
        for (Change<List<ServiceMember>> change : services.values()) {
            size += 1 + membersAfter(change).size();
        }
        return size;
    }

    private static List<ServiceMember> membersAfter(Change<List<ServiceMember>> change) {
        return Objects.requireNonNullElse(change.now(), List.of());
    }

    /**
     * Passes the listener calls that describe this difference to {@code calls}: removed endpoints, nodes, changed
     * endpoints, added endpoints, refusals, and members. An endpoint is thus only known while its node is, and an address that has moved
     * to a new endpoint is released first.
     */
    void describe(Consumer<Consumer<ClusterListener>> calls) {
        endpoints.forEach((id, change) -> {
            EndpointState before = change.before();
            if (before != null && !isSameRun(change)) {
                calls.accept(listener -> listener.endpointRemoved(id.network(), before.endpoint()));
            }
        });
        nodes.forEach((name, change) -> describeNode(name, change.before(), change.now(), calls));
        endpoints.forEach((id, change) -> {
            EndpointState before = change.before();
            EndpointState now = change.now();
            if (before != null && now != null && isSameRun(change)) {
                calls.accept(listener -> listener.endpointChanged(id.network(), before.endpoint(), now.endpoint()));
            }
        });
        endpoints.forEach((id, change) -> {
            EndpointState now = change.now();
            if (now != null && !isSameRun(change)) {
                calls.accept(listener -> listener.endpointAdded(id.network(), now.endpoint()));
            }
        });
        refusals.values()
                .forEach(each -> calls.accept(
                        listener -> listener.endpointRefused(each.network(), each.endpoint(), each.reason())));
        services.forEach((id, change) ->
                calls.accept(listener -> listener.membersChanged(id.network(), id.service(), membersAfter(change))));
    }

    private static boolean isSameRun(Change<EndpointState> change) {
        EndpointState before = change.before();
        EndpointState now = change.now();
        return before != null && now != null && before.generation() == now.generation();
    }

    private static void describeNode(
            String name,
            @Nullable NodeState before,
            @Nullable NodeState now,
            Consumer<Consumer<ClusterListener>> calls) {
        if (now == null) {
            calls.accept(listener -> listener.nodeLeft(name));
            return;
        }
        boolean hadFailed = before != null && before.hasFailed();
        if (before != null && before.generation() != now.generation()) {
            calls.accept(listener -> listener.nodeRestarted(name));
        }
        if (before == null || hadFailed && !now.hasFailed()) {
            calls.accept(listener -> listener.nodeJoined(name));
        }
        if (now.hasFailed() && !hadFailed) {
            calls.accept(listener -> listener.nodeFailed(name));
        }
    }
}
