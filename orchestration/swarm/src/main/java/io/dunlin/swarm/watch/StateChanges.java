package io.dunlin.swarm.watch;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceVersions;
import io.dunlin.swarm.SwarmEvent;
import io.dunlin.swarm.SwarmEvent.Action;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.swarm.service.stored.ReplicasCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.watch.TrackedTable.Change;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Derives events from successive versions of the cluster state. Comparing states covers everything that changes them:
 * commands, their side effects, and snapshots. Confined to the thread that applies the Raft log.
 */
final class StateChanges implements Consumer<ClusterState> {
    private final String self;
    private final Clock clock;
    private final Consumer<SwarmEvent> events;
    private final TrackedTable<NodeEntry> nodes = new TrackedTable<>(NodeEntry::id);
    private final TrackedTable<NetworkEntry> networks = new TrackedTable<>(NetworkEntry::id);
    private final TrackedTable<SecretEntry> secrets = new TrackedTable<>(SecretEntry::id);
    private final TrackedTable<ServiceEntry> services = new TrackedTable<>(ServiceEntry::id);

    /** The host name of each node, which the state forgets when the node is removed. */
    private final Map<String, String> hostnames = new HashMap<>();

    /**
     * Whether this node was a manager in the previous state. Nothing is reported otherwise, which skips the first state
     * and the past that a promoted node replays.
     */
    private boolean wasManager;

    StateChanges(String self, Clock clock, Consumer<SwarmEvent> events) {
        this.self = self;
        this.clock = clock;
        this.events = events;
    }

    @Override
    public void accept(ClusterState state) {
        nodes.update(state.nodes()).forEach(change -> nodeChanged(state, change));
        state.nodes().forEach(node -> hostnames.put(node.id(), hostname(state, node)));
        for (Change<NetworkEntry> change : networks.update(state.networks())) {
            NetworkEntry network = latest(change);
            report(SwarmEvent.Type.NETWORK, change, network.id(), network.name(), Map.of());
        }
        secrets.update(state.secrets().all()).forEach(this::secretChanged);
        services.update(state.services()).forEach(this::serviceChanged);
        wasManager = state.isManager(self);
    }

    private static String hostname(ClusterState state, NodeEntry node) {
        String reported = state.description(node.id()).hostname();
        return reported.isEmpty() ? node.name() : reported;
    }

    private void nodeChanged(ClusterState state, Change<NodeEntry> change) {
        NodeEntry node = latest(change);
        NodeEntry before = Objects.requireNonNullElse(change.before(), node);
        var differences = new Differences()
                .add("role", before.role(), node.role())
                .add("availability", before.availability(), node.availability());
        String name = change.after() == null
                ? Objects.requireNonNullElse(hostnames.remove(node.id()), node.name())
                : hostname(state, node);
        report(SwarmEvent.Type.NODE, change, node.id(), name, differences.attributes());
    }

    /** Registry credentials are stored as secrets too, but are not objects of their own. */
    private void secretChanged(Change<SecretEntry> change) {
        SecretEntry entry = latest(change);
        if (entry.isConfig()) {
            String name = entry.name().substring(SecretEntry.CONFIG_PREFIX.length());
            report(SwarmEvent.Type.CONFIG, change, entry.id(), name, Map.of());
        } else if (entry.isSecret()) {
            report(SwarmEvent.Type.SECRET, change, entry.id(), entry.name(), Map.of());
        }
    }

    private void serviceChanged(Change<ServiceEntry> change) {
        ServiceEntry before = change.before();
        ServiceEntry after = change.after();
        var differences = new Differences();
        if (before != null && after != null) {
            if (!updateState(after).isEmpty()) {
                differences.add("updatestate", updateState(before), updateState(after));
            }
            if (differences.attributes().isEmpty() && !ServiceVersions.differ(before, after)) {
                return; // Only the scheduler's bookkeeping has changed.
            }
            // A global service has no replica count, and counts as 0 in a swarm without nodes.
            differences.add(
                    "replicas",
                    Long.toString(ReplicasCodec.maxTasks(before, 0)),
                    Long.toString(ReplicasCodec.maxTasks(after, 0)));
            if (!before.run().equals(after.run())) {
                differences.add("image", image(before), image(after));
            }
        }
        ServiceEntry service = latest(change);
        report(SwarmEvent.Type.SERVICE, change, service.id(), service.name(), differences.attributes());
    }

    private static String updateState(ServiceEntry service) {
        return ProgressCodec.update(service)
                .map(progress -> Differences.text(progress.state()))
                .orElse("");
    }

    /** Returns a service's image, or an empty string if it runs none or its specification is unreadable. */
    private static String image(ServiceEntry service) {
        return Optional.of(service)
                .filter(ServiceEntry::hasContainers)
                .flatMap(_ -> TaskCodec.tryRead(service.run()))
                .flatMap(spec -> spec.command().stream().findFirst())
                .orElse("");
    }

    private static <E> E latest(Change<E> change) {
        E after = change.after();
        return after != null ? after : Objects.requireNonNull(change.before());
    }

    private void report(
            SwarmEvent.Type type, Change<?> change, String id, String name, Map<String, String> attributes) {
        if (wasManager) {
            Action action =
                    change.before() == null ? Action.CREATE : change.after() == null ? Action.REMOVE : Action.UPDATE;
            events.accept(new SwarmEvent(clock.instant(), type, action, id, name, attributes));
        }
    }
}
