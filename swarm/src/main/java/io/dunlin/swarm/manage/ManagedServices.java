package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.scheduler.ServiceTasks;
import io.dunlin.cluster.scheduler.UpdateProgress;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.ServiceStatus.BackendStatus;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdateStatus;
import io.dunlin.swarm.overlay.ServiceSettings;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists and removes the services of a swarm. Their specifications come from the cluster state. Their
 * backends come from the local node, which knows them only for the networks that it has joined.
 */
record ManagedServices(ClusterMember member, OverlayNode node, ManagedTasks running) {
    /** An immutable snapshot of a service. */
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
            String waitsFor,
            String error,
            List<Network> networks,
            Map<String, String> labels,
            int desired,
            int completed,
            Optional<UpdateStatus> update)
            implements SwarmService {}

    private record UpdateSnapshot(State state, String message, Instant started, Optional<Instant> completed)
            implements UpdateStatus {}

    List<SwarmService> all() throws IOException {
        return matching(_ -> true);
    }

    private List<SwarmService> matching(Predicate<ServiceEntry> filter) throws IOException {
        Optional<? extends ClusterStore> manager = member.manager();
        NodeView view = member.assignments().orElseThrow().view();
        List<ServiceEntry> entries = view.services();
        List<NetworkEntry> known = view.networks();
        if (manager.isPresent()) {
            manager.get().catchUp();
            entries = manager.get().read(state -> List.copyOf(state.services()));
            known = manager.get().read(state -> List.copyOf(state.networks()));
        }
        var networks = new ServiceNetworks(known);
        Map<String, ManagedTasks.Summary> summaries = running.summaries(node);
        return entries.stream()
                .filter(filter)
                .map(each -> describe(each, networks, summaries.getOrDefault(each.id(), ManagedTasks.Summary.NONE)))
                .toList();
    }

    private SwarmService describe(ServiceEntry service, ServiceNetworks networks, ManagedTasks.Summary summary) {
        String network = networks.nameOf(service.network());
        Optional<ServiceStatus> seen = node.networks().stream()
                .filter(each -> each.spec().name().equalsIgnoreCase(network))
                .map(OverlayNetwork::services)
                .flatMap(services -> services.status(service.name()).stream())
                .findFirst();
        StoredService stored = StoredService.read(service);
        String error = stored.error().isEmpty() ? "" : ServiceTasks.unreadable(stored.error());
        return new ServiceSnapshot(
                service.id(),
                network,
                stored.spec(),
                stored.published(),
                seen.map(ServiceStatus::nodes).orElse(List.of()),
                seen.map(ServiceStatus::backends).orElse(List.of()),
                stored.tasks(),
                stored.replicas(),
                summary.running(),
                error.isEmpty() ? summary.waitsFor() : error,
                error,
                service.attachments().stream()
                        .map(each -> describe(each, networks))
                        .toList(),
                ServiceSettings.labels(service),
                summary.counts().desired(),
                summary.counts().completed(),
                UpdateProgress.of(service).map(ManagedServices::describe));
    }

    private static SwarmService.Network describe(ServiceEntry.Attachment attachment, ServiceNetworks networks) {
        return new SwarmService.Network(
                networks.nameOf(attachment.network()),
                attachment.aliases(),
                attachment.vips().stream()
                        .map(vip -> IpAddress.parse(vip.toString()))
                        .toList());
    }

    private static UpdateStatus describe(UpdateProgress progress) {
        return new UpdateSnapshot(
                UpdateStatus.State.valueOf(progress.state().name()),
                progress.message(),
                Instant.ofEpochMilli(progress.startedMillis()),
                Optional.of(progress.completedMillis())
                        .filter(millis -> millis != 0)
                        .map(Instant::ofEpochMilli));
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
            throw new IllegalStateException(
                    "several networks have a service named " + name + ": choose one with --network");
        }
        return found.stream().findFirst().orElseThrow(() -> notFound(name));
    }

    static IllegalStateException notFound(String service) {
        return new IllegalStateException(
                "service " + service + " not found: run \"overlay-node service ls\" to list the services");
    }

    static IllegalStateException noTasks(String service) {
        return new IllegalStateException(
                "service " + service + " has no swarm tasks: its backends were attached manually");
    }

    /**
     * Looks up a service for an update. Throws if the service's settings are unreadable, because the update would
     * overwrite them with placeholders.
     */
    SwarmService findReadable(@Nullable String network, String name) throws IOException {
        SwarmService service = find(network, name);
        if (!service.error().isEmpty()) {
            throw new IllegalStateException(
                    "service " + service.spec().name() + " cannot be updated: " + service.error());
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
