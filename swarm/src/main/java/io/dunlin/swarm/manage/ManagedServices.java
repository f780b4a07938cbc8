package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.scheduler.ServiceTasks;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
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
import io.dunlin.swarm.overlay.PublishedPorts;
import io.dunlin.swarm.overlay.ServiceSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lists, creates, updates and removes the services of a swarm. Their specifications come from the cluster state. Their
 * backends come from the local node, which knows them only for the networks that it has joined.
 */
record ManagedServices(ClusterMember member, Host host, OverlayNode node, ManagedTasks running) {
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
            String error)
            implements SwarmService {}

    List<SwarmService> all() throws IOException {
        Optional<? extends ClusterStore> manager = member.manager();
        List<ServiceEntry> entries = member.assignments().orElseThrow().view().services();
        if (manager.isPresent()) {
            manager.get().catchUp();
            entries = manager.get().read(state -> List.copyOf(state.services()));
        }
        Map<String, ManagedTasks.Summary> summaries = running.summaries();
        var all = new ArrayList<SwarmService>();
        for (ServiceEntry each : entries) {
            all.add(describe(each, summaries));
        }
        return all;
    }

    private SwarmService describe(ServiceEntry service) throws IOException {
        return describe(service, running.summaries());
    }

    private SwarmService describe(ServiceEntry service, Map<String, ManagedTasks.Summary> summaries)
            throws IOException {
        String network = networkOf(service);
        Optional<ServiceStatus> seen = node.networks().stream()
                .filter(each -> each.spec().name().equalsIgnoreCase(network))
                .map(OverlayNetwork::services)
                .flatMap(services -> services.status(service.name()).stream())
                .findFirst();
        StoredService stored = StoredService.read(service);
        ManagedTasks.Summary summary = summaries.getOrDefault(service.id(), ManagedTasks.Summary.NONE);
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
                error);
    }

    private String networkOf(ServiceEntry service) throws IOException {
        Optional<? extends ClusterStore> manager = member.manager();
        Optional<NetworkEntry> network = manager.isPresent()
                ? manager.get().read(state -> state.network(service.network()))
                : member.assignments().orElseThrow().view().networks().stream()
                        .filter(each -> each.id().equals(service.network()))
                        .findFirst();
        return network.map(NetworkEntry::name).orElse(service.network());
    }

    SwarmService create(@Nullable String network, ServiceSpec spec, List<PublishedPort> published) throws IOException {
        return create(networks -> network(networks, network), spec, published, Optional.empty());
    }

    /**
     * Creates a service that runs tasks.
     *
     * @param network the network's name or ID; null selects the only user-defined network, or the ingress network if
     *     there is none
     */
    SwarmService create(@Nullable String network, ServiceSpec spec, List<PublishedPort> published, ServiceTasks tasks)
            throws IOException {
        TaskRules.check(tasks);
        return create(networks -> networkForTasks(networks, network), spec, published, Optional.of(tasks));
    }

    private static NetworkEntry networkForTasks(List<NetworkEntry> networks, @Nullable String name) {
        boolean isOnlyIngress = networks.stream().allMatch(NetworkEntry::isIngress);
        return name == null && isOnlyIngress
                ? networks.stream().findFirst().orElseGet(() -> network(networks, null))
                : network(networks, name);
    }

    /**
     * Selects the network of a new service. The selector runs on the caller's thread, so that its exceptions reach the
     * caller unwrapped.
     */
    private interface NetworkSelector {
        NetworkEntry network(List<NetworkEntry> networks);
    }

    private SwarmService create(
            NetworkSelector selector, ServiceSpec spec, List<PublishedPort> published, Optional<ServiceTasks> tasks)
            throws IOException {
        PublishedPort.check(spec, published);
        ClusterStore manager = member.requireManager();
        NetworkEntry in = selector.network(manager.read(state -> List.copyOf(state.networks())));
        ServiceEntry plain =
                PublishedPorts.set(ServiceSettings.entry(Identifiers.next(host.random()), in.id(), spec), published);
        ServiceEntry entry = tasks.map(all -> plain.settings(
                        all.applyTo(plain.settings(), host.clock().millis())))
                .orElse(plain);
        Commits.commit(manager, new Command.CreateService(entry));
        return describe(manager.find(state -> state.service(entry.id())));
    }

    SwarmService publish(@Nullable String network, String name, List<PublishedPort> published) throws IOException {
        ClusterStore manager = member.requireManager();
        SwarmService before = findReadable(network, name);
        PublishedPort.check(before.spec(), published);
        ServiceEntry entry = PublishedPorts.set(manager.find(state -> state.service(before.id())), published);
        Commits.commit(manager, new Command.UpdateService(entry.id(), entry.ports(), entry.settings()));
        return describe(
                manager.find(state -> state.service(entry.id()).filter(each -> PublishedPorts.has(each, published))));
    }

    private static NetworkEntry network(List<NetworkEntry> networks, @Nullable String name) {
        List<NetworkEntry> all = networks.stream()
                .filter(network -> name == null
                        ? !network.isIngress()
                        : network.name().equalsIgnoreCase(name) || network.id().equals(name))
                .toList();
        if (all.size() != 1) {
            throw new IllegalStateException(
                    name != null || all.isEmpty()
                            ? "network " + (name == null ? "" : name + " ")
                                    + "not found: create one with \"overlay-node network create\""
                            : "the swarm has several networks, choose one with --network: "
                                    + String.join(
                                            ", ",
                                            all.stream().map(NetworkEntry::name).toList()));
        }
        return all.getFirst();
    }

    SwarmService find(@Nullable String network, String name) throws IOException {
        List<SwarmService> found = all().stream()
                .filter(each ->
                        each.spec().name().equalsIgnoreCase(name) || each.id().equals(name))
                .toList();
        if (network != null && found.size() > 1) {
            found = found.stream()
                    .filter(each -> each.network().equalsIgnoreCase(network))
                    .toList();
        }
        if (found.size() != 1) {
            throw new IllegalStateException(
                    found.isEmpty()
                            ? "service " + name + " not found: run \"overlay-node service ls\" to list the services"
                            : "several networks have a service named " + name + ": choose one with --network");
        }
        return found.getFirst();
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
