package io.dunlin.swarm.tasks.agent;

import io.dunlin.lb.Backend.State;
import io.dunlin.lb.Readiness;
import io.dunlin.node.Caller;
import io.dunlin.node.Endpoint;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceStatus.BackendStatus;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.tasks.Assignment;
import io.dunlin.swarm.tasks.TaskAttachments;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Attaches a task to the overlay networks of a running node. */
final class OverlayAttachments implements TaskAttachments {
    private final TaskNetworks networks;
    private final Assignment assignment;
    private final List<String> names;
    private final String service;
    private final Set<String> joined = new LinkedHashSet<>();

    /** The backends of the current run, keyed by network name. */
    private final Map<String, Backend> backends = new ConcurrentHashMap<>();

    /** The identity that each backend had before its registration was last confirmed, keyed by network name. */
    private final Map<String, Caller> confirmed = new HashMap<>();

    /** The network in which this task has isolated each endpoint name. */
    private final Map<String, OverlayNetwork> isolated = new HashMap<>();

    private record Backend(OverlayNetwork network, Endpoint endpoint, Readiness readiness) {
        String name() {
            return endpoint.spec().name();
        }

        Optional<Caller> identity() {
            return network.caller(endpoint.spec().addresses().getFirst().toInetAddress());
        }
    }

    /**
     * Creates the attachments, without joining any network.
     */
    OverlayAttachments(TaskNetworks networks, Assignment task) {
        this.assignment = task;
        this.networks = networks;
        this.names = task.networks();
        this.service = task.service();
    }

    @Override
    public List<OverlayNetwork> join() throws IOException {
        backends.clear();
        var all = new ArrayList<OverlayNetwork>();
        for (String name : names) {
            all.add(joined.contains(name) ? networks.find(name) : networks.join(name));
            joined.add(name);
            isolate(name, all.getLast(), assignment.name());
        }
        return List.copyOf(all);
    }

    /** Isolates an endpoint if the task is isolated in the network. This precedes the endpoint's attachment. */
    private void isolate(String name, OverlayNetwork network, String endpoint) {
        if (assignment.isolatedIn().filter(name::equals).isPresent() && isolated.put(endpoint, network) == null) {
            network.isolate(endpoint, true);
        }
    }

    @Override
    public Optional<String> register(RunningTask task, Readiness readiness, boolean reattaches) {
        var problems = new ArrayList<String>();
        for (String name : names) {
            String place = names.size() == 1 ? "its network" : "network " + name;
            try {
                if (!register(task, name, readiness, reattaches)) {
                    problems.add("waiting for the task to attach to " + place);
                }
            } catch (IOException | RuntimeException e) {
                problems.add("cannot reattach the task to " + place + ": " + FailureLog.describe(e));
            }
        }
        return problems.stream().findFirst();
    }

    private boolean register(RunningTask task, String name, Readiness readiness, boolean reattaches)
            throws IOException {
        if (isUnchanged(task, name, readiness)) {
            return true;
        }
        confirmed.remove(name);
        Backend before = backends.get(name);
        Optional<Caller> identity = Optional.ofNullable(before).flatMap(Backend::identity);
        OverlayNetwork network = networks.find(name);
        isolate(name, network, task.endpoint(name)); // A runner may name its endpoint differently from the task.
        Optional<Endpoint> endpoint = endpoint(task, name, network);
        if (endpoint.isEmpty() && reattaches) {
            task.returnTo(network);
            endpoint = endpoint(task, name, network);
        }
        if (endpoint.isEmpty()) {
            backends.remove(name);
            return false;
        }
        var wanted = new Backend(network, endpoint.get(), readiness);
        if (!wanted.equals(before)) {
            // The readiness is set first, so that no connection reaches a task that is still starting.
            network.services().setReadiness(wanted.name(), readiness);
            if (before == null || !before.endpoint().equals(wanted.endpoint())) {
                network.services().assign(wanted.name(), List.of(service));
            }
            backends.put(name, wanted);
        } else if (readiness.isReady() && isUnassigned(wanted)) {
            // Another component has replaced the assignment, so the task would look healthy but receive no traffic.
            network.services().assign(wanted.name(), List.of(service));
        } else {
            identity.filter(own -> own.services().stream().anyMatch(service::equalsIgnoreCase))
                    .ifPresent(own -> confirmed.put(name, own));
        }
        return true;
    }

    /**
     * Returns whether a backend is still registered, without taking a lock. Hundreds of running tasks would otherwise
     * queue for the node's lock ahead of the starting ones.
     */
    @SuppressWarnings("ReferenceEquality") // An endpoint gets a new identity when it is reattached or reassigned.
    private boolean isUnchanged(RunningTask task, String name, Readiness readiness) {
        Backend backend = backends.get(name);
        return backend != null
                && backend.readiness().equals(readiness)
                && backend.name().equalsIgnoreCase(task.endpoint(name))
                && backend.identity().filter(own -> own == confirmed.get(name)).isPresent();
    }

    private boolean isUnassigned(Backend backend) {
        return backend.network()
                .services()
                .status(service)
                .filter(status ->
                        status.backends().stream().noneMatch(each -> each.name().equalsIgnoreCase(backend.name())))
                .isPresent();
    }

    private static Optional<Endpoint> endpoint(RunningTask task, String name, OverlayNetwork network) {
        String own = task.endpoint(name);
        return network.endpoints().stream()
                .filter(endpoint -> endpoint.spec().name().equalsIgnoreCase(own))
                .findFirst();
    }

    @Override
    public boolean probe(HealthCheck check) throws IOException {
        Backend backend = backends.get(names.getFirst());
        if (backend == null) {
            throw new IOException("the task is not attached to its network");
        }
        return backend.network().services().probe(backend.name(), check);
    }

    @Override
    public List<IpAddress> addresses() {
        return names.stream()
                .flatMap(name -> Stream.ofNullable(backends.get(name)))
                .flatMap(backend -> backend.endpoint().spec().addresses().stream())
                .toList();
    }

    @Override
    public boolean isServedByOthers(List<Integer> ports) {
        Backend own = backends.get(names.getFirst());
        return own != null
                && healthyOthers(own)
                        .map(own.network().services().readiness(service))
                        .anyMatch(readiness -> ports.stream().anyMatch(port -> !readiness.isClosed(port)));
    }

    @Override
    public boolean hasSubstitute(boolean isLocal) {
        Backend own = backends.get(names.getFirst());
        return own != null && healthyOthers(own).anyMatch(other -> !isLocal || isLocal(own.network(), other));
    }

    private static boolean isLocal(OverlayNetwork network, BackendStatus backend) {
        return network.endpoints().stream()
                .anyMatch(endpoint -> endpoint.spec().addresses().equals(backend.addresses()));
    }

    private Stream<BackendStatus> healthyOthers(Backend own) {
        return own.network().services().status(service).stream()
                .flatMap(status -> status.backends().stream())
                .filter(each -> each.state() == State.HEALTHY && !each.name().equalsIgnoreCase(own.name()));
    }

    @Override
    public void withdraw() {
        for (Backend backend : backends.values()) {
            try {
                backend.network().services().setReadiness(backend.name(), Readiness.UNHEALTHY);
            } catch (IllegalStateException _) {
                // The endpoint has been detached, which withdraws it too.
            }
        }
    }

    @Override
    public void drain(Duration timeout) {
        for (Backend backend : backends.values()) {
            try {
                backend.network().services().drain(backend.name(), timeout);
            } catch (IllegalStateException _) {
                // The endpoint has been detached, so it has no connections.
            }
        }
    }

    @Override
    public void leave() {
        backends.clear();
        isolated.forEach((endpoint, network) -> network.isolate(endpoint, false));
        isolated.clear();
        List<String> all = List.copyOf(joined);
        joined.clear();
        all.forEach(networks::leave);
    }
}
