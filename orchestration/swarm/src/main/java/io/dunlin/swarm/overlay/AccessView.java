package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.AccessPolicy;
import io.dunlin.swarm.service.stored.PolicyCodec;
import io.dunlin.swarm.service.stored.ServiceCodec;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a node's view says about access control: the policies and labels of the services, and the service of each local
 * task. Immutable.
 *
 * <p>A removed service disappears from the view while its tasks are still stopping. It is carried over from the
 * previous view until they have stopped, because they would otherwise be open to everyone in the meantime. Other nodes
 * keep its labels, by which its tasks may still call other services.
 */
final class AccessView {
    /**
     * The access settings of one network. Service names are in lower case.
     *
     * @param policies the policy of every service, including the open ones, so that gossip cannot restrict those
     * @param labels the labels of the services that have any
     * @param tasks the service of each local task, by the name of the task's endpoint
     */
    record Network(
            Map<String, AccessPolicy> policies, Map<String, Map<String, String>> labels, Map<String, String> tasks) {
        static final Network NONE = new Network(Map.of(), Map.of(), Map.of());
    }

    /** @param error why the policy is only a substitute for the stored one, or an empty string */
    private record Service(ServiceEntry entry, AccessPolicy policy, String error) {}

    private final NodeView view;

    /** The services by ID. The removed ones come first, so that a successor with the same name overrides them. */
    private final Map<String, Service> services = new LinkedHashMap<>();

    /** The removed services that have labels, no successor, and tasks on any node. */
    private final List<ServiceEntry> stopping;

    AccessView(Assignments assignments, Optional<AccessView> previous) {
        this.view = assignments.view();
        Map<String, Service> before = previous.map(each -> each.services).orElse(Map.of());
        var current = new LinkedHashMap<String, Service>();
        for (ServiceEntry entry : view.services()) {
            if (!LegalName.isLegal(entry.name())) {
                continue; // It can have no backends, and must not block the others. SwarmServices reports it.
            }
            Service known = before.get(entry.id());
            current.put(
                    entry.id(),
                    known != null && known.entry().hasRulesOf(entry)
                            ? new Service(entry, known.policy(), known.error())
                            : parse(entry));
        }
        for (NodeView.Task task : tasks()) {
            Service known = before.get(task.service());
            if (known != null && !current.containsKey(task.service())) {
                services.put(task.service(), known);
            }
        }
        services.putAll(current);
        this.stopping = previous.stream()
                .flatMap(each -> Stream.concat(each.stopping.stream(), each.view.services().stream()))
                .filter(entry -> !current.containsKey(entry.id()) && LegalName.isLegal(entry.name()))
                .filter(entry -> !ServiceCodec.labels(entry).isEmpty())
                .filter(entry ->
                        view.services().stream().map(ServiceEntry::name).noneMatch(entry.name()::equalsIgnoreCase))
                .filter(entry -> RemovedServices.hasTasks(assignments, entry))
                .toList();
    }

    private static Service parse(ServiceEntry entry) {
        try {
            return new Service(entry, PolicyCodec.read(entry), "");
        } catch (IllegalStateException e) {
            return new Service(entry, PolicyCodec.readablePart(entry), FailureLog.describe(e));
        }
    }

    private List<NodeView.Task> tasks() {
        return view.tasks().orElse(List.of());
    }

    /** Returns whether other assignments have the same networks, services and tasks, and thus the same access settings. */
    boolean isOf(Assignments assignments) {
        NodeView other = assignments.view();
        return view.networks().equals(other.networks())
                && view.services().equals(other.services())
                && view.tasks().equals(other.tasks())
                && stopping.stream().allMatch(entry -> RemovedServices.hasTasks(assignments, entry));
    }

    /** Returns the settings of the network with the given VNI, or empty if it is not in the view. */
    Optional<Network> network(int vni) {
        return view.networks().stream()
                .filter(network -> network.vni() == vni)
                .findFirst()
                .map(network -> network(network.id()));
    }

    private Network network(String id) {
        var network = new Network(new HashMap<>(), new HashMap<>(), new HashMap<>());
        for (ServiceEntry entry : stopping) {
            if (entry.isIn(id)) {
                network.labels().put(entry.name().toLowerCase(Locale.ROOT), ServiceCodec.labels(entry));
            }
        }
        for (Service service : services.values()) {
            if (service.entry().isIn(id)) {
                String name = service.entry().name().toLowerCase(Locale.ROOT);
                Map<String, String> labels = ServiceCodec.labels(service.entry());
                network.policies().put(name, service.policy());
                network.labels().compute(name, (_, _) -> labels.isEmpty() ? null : labels);
            }
        }
        for (NodeView.Task task : tasks()) {
            Service service = services.get(task.service());
            if (service != null && service.entry().isIn(id)) {
                String name = service.entry().name();
                network.tasks().put(task.name(name), name);
            }
        }
        // A name that was shortened at a dot is invalid. Such a task fails when it attaches, and must not block others.
        network.tasks().keySet().removeIf(endpoint -> !LegalName.isLegal(endpoint));
        return network;
    }

    /** Returns the error of each service whose rules are partly unreadable, by the service's name. */
    Map<String, String> errors() {
        var errors = new HashMap<String, String>();
        services.values().stream()
                .filter(service -> !service.error().isEmpty())
                .forEach(service -> errors.put(service.entry().name(), service.error()));
        return errors;
    }
}
