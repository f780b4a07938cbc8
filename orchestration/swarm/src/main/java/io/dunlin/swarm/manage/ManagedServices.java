package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.NetworkAllocations;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Revisions;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.ServiceStatus.BackendStatus;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.Revision;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdateStatus;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.manage.TaskSummaries.Summary;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.service.stored.ProgressCodec;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lists and removes the services of a swarm. Their specifications come from the cluster state. Their
 * backends come from the local node, which knows them only for the networks that it has joined.
 */
record ManagedServices(ClusterMember member, OverlayNode node, TaskSummaries summaries, ParsedServices cache) {
    private static final Replicas NO_REPLICAS = Replicas.of(0);

    private record ServiceSnapshot(
            String id,
            String network,
            ServiceSpec spec,
            List<PublishedPort> published,
            List<String> nodes,
            List<BackendStatus> backends,
            Optional<TaskSpec> tasks,
            Replicas replicas,
            int running,
            int crashLooping,
            String waitsFor,
            String error,
            List<Network> networks,
            Map<String, String> labels,
            int desired,
            int completed,
            Optional<UpdateStatus> update,
            Map<String, String> annotations,
            Revision revision,
            Optional<ServiceDefinition> previous,
            Optional<Instant> tasksChanged,
            AccessPolicy policy)
            implements SwarmService {}

    /**
     * A service, with what only the rest of the cluster state tells about it.
     *
     * @param previousNetwork the ID of the own network in its previous definition
     */
    private record Listed(ServiceEntry entry, Summary summary, Revisions.Entry revision, String previousNetwork) {}

    private record Listing(List<Listed> services, List<NetworkEntry> networks) {}

    List<SwarmService> all() throws IOException {
        return matching(_ -> true);
    }

    /** Reads the entries first and parses them afterwards, because a read blocks the manager's thread. */
    private List<SwarmService> matching(Predicate<ServiceEntry> filter) throws IOException {
        Optional<? extends ClusterStore> manager = member.manager();
        Listing listing;
        if (manager.isPresent()) {
            manager.get().catchUp();
            NodeLiveness peers = summaries.liveness();
            listing = manager.get().read(state -> list(state, filter, peers));
        } else {
            listing = list(member.assignments().orElseThrow().view(), filter);
        }
        var names = new HashMap<String, String>();
        listing.networks().forEach(network -> names.put(network.id(), network.name()));
        var joined = new TreeMap<String, OverlayNetwork>(String.CASE_INSENSITIVE_ORDER);
        node.networks().forEach(network -> joined.put(network.spec().name(), network));
        Map<String, List<String>> recipients = recipientsByNetwork();
        return listing.services().stream()
                .map(each -> describe(each, id -> names.getOrDefault(id, id), joined, recipients))
                .toList();
    }

    /**
     * Returns the names of the live nodes in each network, keyed by network ID, if the swarm is large. Its nodes get their
     * services from the managers without announcing them. The result is empty for a small swarm.
     */
    private Map<String, List<String>> recipientsByNetwork() {
        List<NetworkAllocations> networks = member.assignments()
                .filter(Assignments::isLargeSwarm)
                .flatMap(Assignments::allocations)
                .orElse(List.of());
        Set<String> failed =
                networks.isEmpty() ? Set.of() : summaries.liveness().failed();
        var recipients = new HashMap<String, List<String>>();
        for (NetworkAllocations network : networks) {
            recipients.put(
                    network.network(),
                    network.entries().stream()
                            .map(NetworkAllocations.Entry::node)
                            .filter(name -> !failed.contains(name))
                            .sorted()
                            .toList());
        }
        return recipients;
    }

    private Listing list(ClusterState state, Predicate<ServiceEntry> filter, NodeLiveness peers) {
        cache.trim(state.services());
        List<ServiceEntry> entries = state.services().stream().filter(filter).toList();
        Map<String, Summary> byId = summaries.of(state, entries, peers);
        return new Listing(
                entries.stream()
                        .map(each -> new Listed(
                                each,
                                byId.getOrDefault(each.id(), Summary.NONE),
                                state.revisions().of(each),
                                state.previousNetwork(each)))
                        .toList(),
                List.copyOf(state.networks()));
    }

    private Listing list(NodeView view, Predicate<ServiceEntry> filter) {
        cache.trim(view.services());
        return new Listing(
                view.services().stream()
                        .filter(filter)
                        .map(each -> new Listed(each, Summary.NONE, RevisionCheck.UNKNOWN, each.network()))
                        .toList(),
                view.networks());
    }

    private SwarmService describe(
            Listed listed,
            UnaryOperator<String> networkNames,
            Map<String, OverlayNetwork> joined,
            Map<String, List<String>> recipients) {
        ServiceEntry service = listed.entry();
        String network = networkNames.apply(service.network());
        Optional<ServiceStatus> seen = Optional.ofNullable(joined.get(network))
                .flatMap(overlay -> overlay.services().status(service.name()));
        ParsedService parsed = cache.get(service);
        ServiceDefinition stored = parsed.definition();
        Optional<String> error = parsed.failure().map(FailureLog::describe).map(ParsedService::unreadable);
        Summary summary = listed.summary();
        return new ServiceSnapshot(
                service.id(),
                network,
                stored.spec(),
                stored.published(),
                seen.map(status -> recipients.getOrDefault(service.network(), status.nodes()))
                        .orElse(List.of()),
                seen.map(ServiceStatus::backends).orElse(List.of()),
                stored.tasks(),
                service.hasTasks() ? stored.replicas() : NO_REPLICAS,
                summary.running(),
                summary.crashLooping(),
                error.orElse(summary.waitsFor()),
                error.orElse(""),
                service.attachments().stream()
                        .map(each -> describe(each, networkNames.apply(each.network())))
                        .toList(),
                stored.labels(),
                summary.counts().desired(),
                summary.counts().completed(),
                ProgressCodec.update(service).map(UpdateStatus.class::cast),
                stored.annotations(),
                RevisionCheck.describe(listed.revision()),
                parsed.previous().map(previous -> previous.network(networkNames.apply(listed.previousNetwork()))),
                tasksChanged(service),
                stored.policy());
    }

    private static Optional<Instant> tasksChanged(ServiceEntry service) {
        try {
            return Optional.of(ProgressCodec.changedMillis(service))
                    .filter(millis -> millis != 0)
                    .map(Instant::ofEpochMilli);
        } catch (NumberFormatException _) {
            return Optional.empty(); // The scheduler reports such a service.
        }
    }

    private static SwarmService.Network describe(ServiceEntry.Attachment attachment, String network) {
        return new SwarmService.Network(
                network,
                attachment.aliases(),
                attachment.vips().stream().map(IpamAddresses::ip).toList());
    }

    SwarmService find(@Nullable String network, String name) throws IOException {
        List<SwarmService> found =
                matching(each -> each.name().equalsIgnoreCase(name) || each.id().equals(name));
        if (network != null && found.size() > 1) {
            found = found.stream()
                    .filter(each ->
                            each.networks().stream().anyMatch(in -> in.name().equalsIgnoreCase(network)))
                    .toList();
        }
        if (found.size() > 1) {
            throw Rejections.invalid("several networks have a service named " + name + ": choose one with --network");
        }
        return found.stream().findFirst().orElseThrow(() -> notFound(name));
    }

    static IllegalStateException notFound(String service) {
        return Rejections.notFound(
                "service " + service + " not found: run \"overlay-node service ls\" to list the services");
    }

    static IllegalStateException noTasks(String service) {
        return Rejections.invalid("service " + service + " has no swarm tasks: its backends were attached manually");
    }

    /**
     * Looks up a service for an update. Throws if the service's settings are unreadable, because the update would
     * overwrite them with placeholders.
     */
    SwarmService findReadable(@Nullable String network, String name) throws IOException {
        SwarmService service = find(network, name);
        if (!service.error().isEmpty()) {
            throw Rejections.invalid("service " + service.spec().name() + " cannot be updated: " + service.error());
        }
        return service;
    }

    SwarmService remove(@Nullable String network, String name) throws IOException {
        ClusterStore manager = member.requireManager();
        SwarmService before = find(network, name);
        Commits.requireAccepted(manager.change(new Command.RemoveService(before.id())));
        return before;
    }
}
