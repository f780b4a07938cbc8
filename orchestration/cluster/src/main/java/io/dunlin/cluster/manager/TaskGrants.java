package io.dunlin.cluster.manager;

import io.dunlin.cluster.manager.NetworkAllocations.TaskService;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.ipam.Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The tasks of one cluster state, by network and node, as far as their identities depend on them. Immutable. */
final class TaskGrants {
    static final TaskGrants NONE = new TaskGrants();

    /** The services that have tasks, by ID. They include removed services whose tasks are still stopping. */
    private final Map<String, Service> services = new HashMap<>();

    /** The tasks by network ID and then node ID. */
    private final Map<String, Map<String, List<Candidate>>> tasks = new HashMap<>();

    /** The IDs of the services whose tasks have no slot. */
    private final Set<String> global = new HashSet<>();

    /** The aliases of the tasks. They are carried over, because finding a host name means parsing a specification. */
    private final Map<Attachment, List<String>> aliases = new HashMap<>();

    private record Attachment(String task, String network) {}

    private record Service(String name, boolean hasContainers) {}

    /**
     * A task whose addresses have not been looked up yet.
     *
     * @param reported the addresses that its node has reported for it, in any network
     */
    record Candidate(
            String id, int slot, String service, boolean isContainer, List<Address> reported, List<String> aliases) {
        private String name() {
            return new NodeView.Task(id, "", slot, "", true, false).name(service);
        }
    }

    private TaskGrants() {}

    /**
     * Returns the tasks of a later state. The state forgets a removed service at once, so its name is carried over: its
     * tasks may need their identity to shut down cleanly. They lose it to a new service with the same name.
     */
    TaskGrants update(ClusterState state, TaskHostnames hostnames) {
        var updated = new TaskGrants();
        for (TaskEntry task : state.tasks()) {
            Service service = updated.services.computeIfAbsent(task.service(), id -> find(state, id));
            if (task.slot() == 0) {
                updated.global.add(task.service());
            }
            if (service != null && task.phase() != TaskPhase.COMPLETE) {
                for (String network : task.networks().isEmpty() ? state.networksOf(task) : task.networks()) {
                    var attachment = new Attachment(task.id(), network);
                    List<String> names = Objects.requireNonNullElseGet(
                            aliases.get(attachment), () -> aliases(task, service, hostnames.of(state, task, network)));
                    updated.aliases.put(attachment, names);
                    var candidate = new Candidate(
                            task.id(),
                            task.slot(),
                            service.name(),
                            service.hasContainers(),
                            task.details().addresses(),
                            names);
                    updated.tasks
                            .computeIfAbsent(network, _ -> new HashMap<>())
                            .computeIfAbsent(task.node(), _ -> new ArrayList<>())
                            .add(candidate);
                }
            }
        }
        return updated;
    }

    private static List<String> aliases(TaskEntry task, Service service, Optional<String> hostname) {
        String full = service.name() + "." + (task.slot() == 0 ? task.node() : task.slot()) + "." + task.id();
        return hostname.map(name -> List.of(full, name)).orElse(List.of(full));
    }

    private @Nullable Service find(ClusterState state, String id) {
        ServiceEntry current = state.service(id).orElse(null);
        if (current != null) {
            return new Service(current.name(), current.hasContainers());
        }
        Service removed = services.get(id);
        return removed == null
                        || state.services().stream()
                                .anyMatch(each -> each.name().equalsIgnoreCase(removed.name()))
                ? null
                : removed;
    }

    /** Returns the services that run tasks in a network. */
    List<TaskService> servicesIn(ClusterState state, String network) {
        return state.services().stream()
                .filter(service -> service.hasTasks() && service.isIn(network))
                .map(service -> new TaskService(service.name(), global.contains(service.id())))
                .toList();
    }

    /** Returns the tasks in a network, by node ID. */
    Map<String, List<Candidate>> in(String network) {
        return tasks.getOrDefault(network, Map.of());
    }

    /**
     * Matches a node's tasks with its allocations in one network. An allocation belongs to the task whose short ID ends
     * its name, or else to the task for which the node has reported its address.
     */
    static List<Grants.Task> bind(List<Candidate> candidates, List<ClusterState.Attached> endpoints) {
        Set<String> shortIds =
                candidates.stream().map(task -> TaskEntry.shortId(task.id())).collect(Collectors.toSet());
        var byShortId = new HashMap<String, List<Address>>();
        var byAddress = new HashMap<Address, List<Address>>();
        for (ClusterState.Attached endpoint : candidates.isEmpty() ? List.<ClusterState.Attached>of() : endpoints) {
            int dot = endpoint.endpoint().lastIndexOf('.');
            String suffix = endpoint.endpoint().substring(dot + 1);
            if (dot >= 0 && shortIds.contains(suffix)) {
                byShortId.computeIfAbsent(suffix, _ -> new ArrayList<>()).addAll(endpoint.addresses());
            } else {
                endpoint.addresses().forEach(address -> byAddress.put(address, endpoint.addresses()));
            }
        }
        var granted = new ArrayList<Grants.Task>();
        for (Candidate task : candidates) {
            List<Address> addresses = byShortId.get(TaskEntry.shortId(task.id()));
            if (addresses == null) {
                addresses = task.reported().stream()
                        .flatMap(address -> byAddress.getOrDefault(address, List.of()).stream())
                        .distinct()
                        .toList();
            }
            if (task.isContainer() || !addresses.isEmpty()) {
                granted.add(new Grants.Task(task.name(), task.service(), addresses, task.aliases()));
            }
        }
        return granted;
    }
}
