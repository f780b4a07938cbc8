package io.dunlin.daemon.handlers.plane;

import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.spec.NetworkJson;
import io.dunlin.daemon.api.spec.ServiceChange;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.assembly.SwarmAgent;
import java.io.IOException;
import java.util.Comparator;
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
        return swarm().services().stream()
                .sorted(Comparator.comparing(
                                (SwarmService service) -> service.spec().name(), String.CASE_INSENSITIVE_ORDER)
                        .thenComparing(SwarmService::network))
                .map(this::describeWithLocalPorts)
                .toList();
    }

    @Override
    public ServicesReply.Service service(@Nullable String network, String name) throws IOException {
        return describeWithLocalPorts(swarm().service(network, name));
    }

    @Override
    public ServicesReply.Service createService(@Nullable String network, ServiceSpec spec, ServiceChange settings)
            throws IOException {
        return describe(swarm().createService(resolved(settings, false)
                .create(ServiceDefinition.of(spec).network(network))));
    }

    @Override
    public ServicesReply.Service updateService(
            @Nullable String network, String name, ServiceChange change, boolean rollback) throws IOException {
        SwarmService service = swarm().service(network, name);
        if (!service.error().isEmpty()) {
            throw new BadInput("service " + service.spec().name() + " cannot be updated: " + service.error());
        }
        boolean isChanged = !change.equals(ServiceChange.NONE);
        ServiceChange resolved = resolved(change, true);
        if (rollback) {
            if (isChanged) {
                validate(service, resolved);
            }
            service = swarm().rollBack(service.network(), service.id());
        }
        return describe(
                isChanged ? swarm().updateService(service.network(), service.id(), resolved::applyTo) : service);
    }

    /** A worker refuses the request anyway, so it asks no registry. */
    private ServiceChange resolved(ServiceChange change, boolean isUpdate) {
        return control.isManager() ? change.resolved(control.images()::digest, isUpdate) : change;
    }

    @Override
    public ServicesReply.Service revertService(@Nullable String network, String name) throws IOException {
        SwarmService service = swarm().service(network, name);
        return describe(swarm().revertService(service.id(), service.revision().index()));
    }

    /** Validates a change without applying it, so that an invalid request does not roll the service back. */
    private static void validate(SwarmService service, ServiceChange change) {
        ServiceDefinition after = change.applyTo(service.definition());
        service.tasks()
                .ifPresent(before -> SwarmAgent.checkUpdate(
                        before, service.replicas(), after.tasks().orElseThrow(), after.replicas()));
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

    private ServicesReply.Service describe(SwarmService service) {
        return describe(service, service.published());
    }

    private ServicesReply.Service describeWithLocalPorts(SwarmService service) {
        return describe(
                service,
                localServices.withAssignedPorts(
                        service.network(), service.spec().name(), service.published()));
    }

    private ServicesReply.Service describe(SwarmService service, List<PublishedPort> published) {
        List<String> networks =
                service.networks().stream().map(SwarmService.Network::name).toList();
        return ServicesReply.Service.of(
                service,
                published,
                localServices.backends(service.network(), service.spec().name()),
                localServices.access(service.spec().name(), service.policy(), networks));
    }
}
