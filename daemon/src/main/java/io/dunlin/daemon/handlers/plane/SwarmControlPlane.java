package io.dunlin.daemon.handlers.plane;

import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.spec.NetworkJson;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The control plane of a swarm node. Changes are committed to the cluster state by the managers, and apply to all nodes. */
public record SwarmControlPlane(SwarmControl control, LocalNetworks localNetworks, LocalServices localServices)
        implements ControlPlane {
    /**
     * On a manager, returns all networks of the swarm. On a worker, returns only the networks that the node is attached
     * to.
     */
    @Override
    public NetworksReply networks(@Nullable String name) throws IOException {
        if (!control.isManager()) {
            return localNetworks.describe(name);
        }
        return new NetworksReply(swarm().networks().stream()
                .filter(each -> name == null
                        || each.name().equalsIgnoreCase(name)
                        || each.id().equals(name))
                .map(NetworksReply.Network::of)
                .toList());
    }

    @Override
    public NetworksReply createNetwork(NetworkJson network) throws IOException {
        return reply(swarm().createNetwork(network.toSwarmSpec()));
    }

    @Override
    public NetworksReply removeNetwork(String name, boolean force) throws IOException {
        return reply(swarm().removeNetwork(name, force));
    }

    @Override
    public List<ServicesReply.Service> services() throws IOException {
        return swarm().services().stream().map(this::describeWithLocalPorts).toList();
    }

    @Override
    public ServicesReply.Service service(@Nullable String network, String name) throws IOException {
        return describeWithLocalPorts(swarm().service(network, name));
    }

    @Override
    public ServicesReply.Service createService(
            @Nullable String network, ServiceSpec spec, List<PublishedPort> published, @Nullable TaskChange tasks)
            throws IOException {
        if (tasks == null) {
            return describe(swarm().createService(network, spec, published));
        }
        TaskChange.Tasks created = tasks.create();
        return describe(swarm().createService(network, spec, published, created.spec(), created.replicas()));
    }

    @Override
    public ServicesReply.Service updateService(
            @Nullable String network, String name, PublishedChange ports, @Nullable TaskChange tasks, boolean rollback)
            throws IOException {
        SwarmService service = swarm().service(network, name);
        // Validate the task update first, so that an invalid update leaves the published ports unchanged.
        TaskChange.Tasks updated = tasks == null ? null : validate(service, tasks);
        if (!ports.equals(PublishedChange.NONE)) {
            service = swarm().publish(
                            service.network(),
                            service.id(),
                            ports.applyTo(service.spec().name(), service.published()));
        }
        if (rollback) {
            service = swarm().rollBack(service.network(), service.id());
        }
        if (updated != null) {
            service = swarm().updateTasks(service.network(), service.id(), updated.spec(), updated.replicas());
        }
        return describe(service);
    }

    /** Validates a task update without applying it, and returns the resulting task settings. */
    private static TaskChange.Tasks validate(SwarmService service, TaskChange change) {
        if (!service.error().isEmpty()) {
            throw new BadInput("service " + service.spec().name() + " cannot be updated: " + service.error());
        }
        TaskSpec before = service.tasks()
                .orElseThrow(() -> new BadInput("service " + service.spec().name()
                        + " has no tasks to update: its backends were attached individually"));
        TaskChange.Tasks after = change.applyTo(new TaskChange.Tasks(before, service.replicas()));
        SwarmControl.checkUpdate(before, service.replicas(), after.spec(), after.replicas());
        return after;
    }

    @Override
    public ServicesReply.Service removeService(@Nullable String network, String name) throws IOException {
        return describe(swarm().removeService(network, name));
    }

    private Swarm swarm() {
        return control.swarm();
    }

    private static NetworksReply reply(SwarmNetwork network) {
        return new NetworksReply(List.of(NetworksReply.Network.of(network)));
    }

    private static ServicesReply.Service describe(SwarmService service) {
        return ServicesReply.Service.of(service, service.published());
    }

    private ServicesReply.Service describeWithLocalPorts(SwarmService service) {
        return ServicesReply.Service.of(
                service,
                localServices.withAssignedPorts(
                        service.network(), service.spec().name(), service.published()));
    }
}
