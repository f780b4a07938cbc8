package io.dunlin.swarm.manage;

import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.swarm.NetworkAttachment;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.List;
import java.util.Optional;

/**
 * Resolves the networks that a service definition names.
 *
 * <p>A task specification lists its networks only if it must: a service with a single network and no aliases
 * lists none. Another form would differ from the stored specifications, and replace their tasks.
 *
 * @param all the networks of the swarm
 */
record ServiceNetworks(List<NetworkEntry> all) {
    private static final int MAX_NETWORKS = 16;

    /** Returns the definition of a new service, whose tasks are isolated if it names no network. */
    static ServiceDefinition isolatedByDefault(ServiceDefinition service) {
        return service.tasks()
                .filter(tasks -> service.network().isEmpty()
                        && tasks.get(TaskOption.NETWORK).isEmpty())
                .map(tasks -> service.tasks(tasks.set(TaskOption.ISOLATED, true)))
                .orElse(service);
    }

    /** Returns an updated specification. One that names no network stays where it is, and so stays isolated. */
    static TaskSpec keepingIsolation(TaskSpec before, TaskSpec after) {
        return before.isSet(TaskOption.ISOLATED)
                        && after.get(TaskOption.NETWORK).isEmpty()
                ? after.set(TaskOption.ISOLATED, true)
                : after;
    }

    /** Returns a new service's own network. */
    NetworkEntry own(ServiceDefinition service) {
        Optional<String> name = service.tasks()
                .flatMap(tasks -> tasks.get(TaskOption.NETWORK))
                .map(NetworkAttachment::name)
                .or(service::network);
        if (name.isPresent()) {
            return named(name.get());
        }
        if (service.tasks().isPresent()) {
            return all.stream()
                    .filter(NetworkEntry::isIngress)
                    .findFirst()
                    .orElseThrow(
                            () -> Rejections.invalid("service " + service.spec().name()
                                    + " names no network, and the swarm has no ingress network to isolate it in: choose one with"
                                    + " --network"));
        }
        List<NetworkEntry> created =
                all.stream().filter(network -> !network.isIngress()).toList();
        if (created.size() > 1) {
            throw Rejections.invalid("the swarm has several networks, choose one with --network: "
                    + String.join(", ", created.stream().map(NetworkEntry::name).toList()));
        }
        return created.stream().findFirst().orElseThrow(() -> notFound("network"));
    }

    /** Returns the name of the network with the given ID. */
    String nameOf(String id) {
        return all.stream()
                .filter(network -> network.id().equals(id))
                .map(NetworkEntry::name)
                .findFirst()
                .orElse(id);
    }

    private NetworkEntry named(String name) {
        return all.stream()
                .filter(network ->
                        network.name().equalsIgnoreCase(name) || network.id().equals(name))
                .findFirst()
                .orElseThrow(() -> notFound("network " + name));
    }

    private static IllegalStateException notFound(String network) {
        return Rejections.notFound(network + " not found: create one with \"overlay-node network create\"");
    }

    /**
     * Returns whether anything could reach a virtual IP of a service. Nothing can if the service is isolated in the
     * ingress network and off the routing mesh. Omitting its address leaves room in that network's single subnet.
     *
     * @param own the ID of the service's network, if its tasks list none
     */
    boolean isReachable(ServiceDefinition service, String own) {
        return service.published().stream().anyMatch(port -> !port.isOnHost())
                || service.tasks()
                        .filter(tasks -> tasks.isSet(TaskOption.ISOLATED))
                        .filter(tasks -> listed(tasks, own).all(TaskOption.NETWORK).stream()
                                .allMatch(network -> named(network.name()).isIngress()))
                        .isEmpty();
    }

    /** Returns the specification with its networks listed, even if it has only the service's own. */
    TaskSpec listed(TaskSpec spec, String own) {
        return spec.get(TaskOption.NETWORK).isPresent()
                ? spec
                : spec.set(TaskOption.NETWORK, NetworkAttachment.of(nameOf(own)));
    }

    /**
     * Returns the specification in its stored form.
     *
     * @param own the ID of the service's own network before this change
     * @param before the networks that the stored specification lists. Once listed, networks stay listed: a specification
     *     without a list could equal the previous one, and would then restore the previous network like a rollback
     */
    TaskSpec stored(TaskSpec spec, String own, List<NetworkAttachment> before) {
        TaskSpec after = spec.unset(TaskOption.NETWORK);
        for (NetworkAttachment network : spec.all(TaskOption.NETWORK)) {
            after = after.set(
                    TaskOption.NETWORK,
                    new NetworkAttachment(named(network.name()).name(), network.aliases()));
        }
        List<NetworkAttachment> networks = after.all(TaskOption.NETWORK);
        if (networks.size() > MAX_NETWORKS) {
            throw new IllegalArgumentException(
                    "the service has " + networks.size() + " networks: the maximum is " + MAX_NETWORKS);
        }
        boolean isImplied = networks.size() == 1
                && networks.getFirst().aliases().isEmpty()
                && named(networks.getFirst().name()).id().equals(own);
        if (!before.isEmpty()) {
            return listed(after, own);
        }
        return isImplied ? after.unset(TaskOption.NETWORK) : after;
    }
}
