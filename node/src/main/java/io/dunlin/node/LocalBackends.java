package io.dunlin.node;

import io.dunlin.lb.LegalName;
import io.dunlin.lb.Readiness;
import io.dunlin.node.background.RareEvents;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.EndpointHealth;
import io.dunlin.node.state.services.NameInNetwork;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages this node's endpoints in a network as backends, and announces each change of their services, readiness, health
 * or drain state. {@link NetworkServices} documents the operations. Thread-safe.
 */
final class LocalBackends {
    /** The maximum number of expected services. It leaves space for the service of the endpoint's specification. */
    private static final int MAX_EXPECTED = EndpointRecord.MAX_ADDITIONAL_SERVICES;

    private final NodeContext node;
    private final OverlayNetwork network;

    /** The services that endpoints are expected to back, by the endpoint's name in lower case. Guarded by the node's lock. */
    private final Map<String, List<String>> expected = new HashMap<>();

    LocalBackends(NodeContext node, OverlayNetwork network) {
        this.node = node;
        this.network = network;
    }

    void expect(String endpoint, List<String> services) {
        LegalName.check("endpoint", endpoint);
        services.forEach(service -> LegalName.check("service", service));
        if (services.size() > MAX_EXPECTED) {
            throw new IllegalArgumentException("endpoint \"" + endpoint + "\" is declared for " + services.size()
                    + " services: expected at most " + MAX_EXPECTED);
        }
        node.change(() -> {
            if (services.isEmpty()) {
                expected.remove(lowerCase(endpoint));
                return;
            }
            expected.put(lowerCase(endpoint), List.copyOf(services));
            for (Endpoint attached : network.endpoints()) {
                if (attached.spec().name().equalsIgnoreCase(endpoint)) {
                    reannounce(attached, withExpected(attached));
                }
            }
        });
    }

    /**
     * Adds the expected services to the record of a new endpoint, and guards it. Call this before the record is
     * announced and the route is published. The caller must be inside {@link NodeContext#change}.
     */
    void attached(Endpoint endpoint) {
        endpoint.setRecord(withExpected(endpoint));
        network.policies().guard(endpoint);
    }

    /** Forgets an endpoint whose device the workers have released. The caller must hold the node's lock. */
    void detached(Endpoint endpoint) {
        network.policies().detached(endpoint);
    }

    /** Returns the endpoint's record with the expected services. If it lacked one, it now awaits its assignment. */
    private EndpointRecord withExpected(Endpoint endpoint) {
        List<String> current = endpoint.record().services();
        List<String> missing = missingFrom(current, endpoint);
        if (missing.isEmpty()) {
            return endpoint.record();
        }
        List<String> all = union(current, missing);
        var _ = withServices(endpoint, all); // validates the number of services
        endpoint.health().setAwaitsAssignment(true);
        return withServices(endpoint, all);
    }

    private List<String> missingFrom(List<String> services, Endpoint endpoint) {
        return expected.getOrDefault(lowerCase(endpoint.spec().name()), List.of()).stream()
                .filter(service -> services.stream().noneMatch(service::equalsIgnoreCase))
                .toList();
    }

    void assign(String endpoint, List<String> services) {
        services.forEach(service -> LegalName.check("service", service));
        if (!services.isEmpty()) {
            find(endpoint).routeReplies();
        }
        node.change(() -> {
            Endpoint assigned = require(endpoint);
            List<String> missing = missingFrom(services, assigned);
            List<String> all = union(services, missing);
            var _ = withServices(assigned, all); // validates the number of services
            if (missing.isEmpty()) {
                assigned.health().setAwaitsAssignment(false);
            }
            reannounce(assigned, withServices(assigned, all));
            node.clients()
                    .serve(
                            network.vni(),
                            all,
                            assigned.spec().addresses(),
                            network.spec().subnets());
        });
    }

    private static EndpointRecord withServices(Endpoint endpoint, List<String> services) {
        if (services.isEmpty()) {
            return endpoint.record().withServices(null, List.of());
        }
        ServiceRole role = ServiceRole.of(services.getFirst(), endpoint.spec().weight());
        return endpoint.record().withServices(endpoint.health().of(role), services.subList(1, services.size()));
    }

    private static List<String> union(List<String> services, List<String> missing) {
        return Stream.concat(services.stream(), missing.stream()).toList();
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    void setReadiness(String endpoint, Readiness readiness) {
        node.change(() -> {
            Endpoint changed = require(endpoint);
            changed.health().setReadiness(readiness);
            reannounce(changed);
        });
    }

    boolean probe(String endpoint, HealthCheck check) {
        Endpoint probed = find(endpoint);
        return probed.spec().place() instanceof EndpointSpec.Place.InMemory
                || probed.health().passes(check);
    }

    void drain(String endpoint, Duration time) {
        node.change(() -> {
            Endpoint drained = require(endpoint);
            ServiceRole role = requireRole(drained);
            var _ = role.draining(time); // validates the timeout
            drained.health().drain(time);
            reannounce(drained);
            record(role, endpoint, "drained");
        });
    }

    void resume(String endpoint) {
        node.change(() -> {
            Endpoint resumed = require(endpoint);
            ServiceRole role = requireRole(resumed);
            resumed.health().resume();
            reannounce(resumed);
            record(role, endpoint, "resumed");
        });
    }

    private void record(ServiceRole role, String backend, String change) {
        RareEvents.drain(node.name(), networkName(), role.service(), backend, change);
    }

    private Endpoint find(String name) {
        synchronized (node.lock()) {
            return require(name);
        }
    }

    private Endpoint require(String name) {
        Endpoint endpoint = network.endpoint(name);
        if (endpoint == null) {
            throw new IllegalStateException("network \"" + networkName() + "\" has no endpoint \"" + name
                    + "\" on node \"" + node.name() + "\"" + locationHint(name));
        }
        return endpoint;
    }

    private static ServiceRole requireRole(Endpoint endpoint) {
        ServiceRole role = endpoint.record().role();
        if (role == null) {
            throw new IllegalStateException(
                    "endpoint \"" + endpoint.spec().name() + "\" is not a backend of any service");
        }
        return role;
    }

    /** Handles a change in the result of an endpoint's health check. */
    void onHealthChanged(Endpoint endpoint) {
        node.change(() -> reannounce(endpoint));
    }

    /** Announces the endpoint's backend state if it has changed. */
    private void reannounce(Endpoint endpoint) {
        EndpointRecord before = endpoint.record();
        ServiceRole role = before.role();
        if (role == null) {
            return;
        }
        reannounce(endpoint, before.withServices(endpoint.health().of(role), before.additionalServices()));
    }

    private void reannounce(Endpoint endpoint, EndpointRecord after) {
        EndpointRecord before = endpoint.record();
        if (after.equals(before)) {
            return;
        }
        String name = endpoint.spec().name();
        endpoint.setRecord(after);
        if (!after.services().equals(before.services())) {
            network.policies().guard(endpoint);
        }
        ClusterMember member = node.member();
        if (member != null) {
            member.announce(name, after);
        }
        node.services().detached(node.name(), name, before);
        node.services().attached(node.name(), name, after);
    }

    /**
     * Collects the health checks to run on local endpoints, after endpoints or services have changed. The caller must
     * hold the node's lock.
     *
     * @param requested the map to which the checks are added. In-memory endpoints are not checked
     */
    void collectHealthChecks(Map<EndpointHealth, HealthCheck> requested) {
        for (Endpoint endpoint : network.endpoints()) {
            HealthCheck check = healthCheckOf(endpoint);
            if (check != null) {
                requested.put(endpoint.health(), check);
            } else if (!endpoint.health().isHealthy()) {
                endpoint.health().reset();
                reannounce(endpoint);
            }
        }
    }

    private @Nullable HealthCheck healthCheckOf(Endpoint endpoint) {
        ServiceRole role = endpoint.record().role();
        if (role == null
                || endpoint.health().hasReadiness()
                || endpoint.spec().place() instanceof EndpointSpec.Place.InMemory) {
            return null;
        }
        ServiceRecord service = node.services().definitions().service(NameInNetwork.of(network.vni(), role.service()));
        return service == null ? null : service.spec().health();
    }

    private String locationHint(String endpoint) {
        return node.services().all(network.vni()).stream()
                .flatMap(service -> service.backends().stream())
                .filter(backend -> backend.name().equals(endpoint))
                .findFirst()
                .map(backend -> ": it is on node \"" + backend.node() + "\": send the request to that node")
                .orElse("");
    }

    private String networkName() {
        return network.spec().name();
    }
}
