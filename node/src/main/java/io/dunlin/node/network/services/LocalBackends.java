package io.dunlin.node.network.services;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.text.Excerpt;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.background.RareEvents;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.packet.path.ExternalClients;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.Metadata;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.EndpointHealth;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages this node's endpoints in a network as backends, and announces each change of their services, readiness,
 * health, drain state or metadata. {@code NetworkServices} documents the operations. Thread-safe.
 */
public final class LocalBackends {
    /** The maximum number of expected services. It leaves space for the service of the endpoint's specification. */
    private static final int MAX_EXPECTED = EndpointRecord.MAX_ADDITIONAL_SERVICES;

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NodeMembership membership;
    private final NetworkState network;
    private final ServicePolicies policies;
    private final BiPredicate<Vni, IpAddress> hasOtherNetworks;

    @GuardedBy("lock")
    private final KnownServices known;

    @GuardedBy("lock")
    private final ExternalClients clients;

    /** The services that endpoints are expected to back, by the endpoint's name in lower case. */
    @GuardedBy("lock")
    private final Map<String, List<String>> expected = new HashMap<>();

    public LocalBackends(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            ServicePolicies policies,
            KnownServices known,
            ExternalClients clients,
            BiPredicate<Vni, IpAddress> hasOtherNetworks) {
        this.env = env;
        this.lock = lock;
        this.membership = membership;
        this.network = network;
        this.policies = policies;
        this.known = known;
        this.clients = clients;
        this.hasOtherNetworks = hasOtherNetworks;
    }

    public void expect(String endpoint, List<String> services) {
        LegalName.check("endpoint", endpoint);
        services.forEach(service -> LegalName.check("service", service));
        if (services.size() > MAX_EXPECTED) {
            throw new IllegalArgumentException("endpoint \"" + endpoint + "\" is declared for " + services.size()
                    + " services: expected at most " + MAX_EXPECTED);
        }
        synchronized (lock) {
            try (var _ = lock.change()) {
                if (services.isEmpty()) {
                    expected.remove(lowerCase(endpoint));
                    return;
                }
                expected.put(lowerCase(endpoint), List.copyOf(services));
                for (Attachment attached : network.endpoints()) {
                    if (attached.name().equalsIgnoreCase(endpoint)) {
                        reannounce(attached, withExpected(attached));
                    }
                }
            }
        }
    }

    /** Refuses a new endpoint that the policy of its service cannot protect. */
    public void requireEnforceable(EndpointSpec endpoint, EndpointOptions options) {
        String service = endpoint.service();
        if (service != null) {
            policies.requireEnforceable(endpoint, options, List.of(service));
        }
    }

    /**
     * Adds the expected services to the record of a new endpoint, and guards it. Call this before the record is
     * announced and the route is published.
     */
    public void attached(Attachment endpoint) {
        synchronized (lock) {
            endpoint.setRecord(withExpected(endpoint));
            if (expected.containsKey(lowerCase(endpoint.name()))) {
                endpoint.confirmServices();
            }
            policies.guard(endpoint);
        }
    }

    public void confirm(String endpoint) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                Attachment confirmed = require(endpoint);
                confirmed.confirmServices();
                policies.guard(confirmed);
            }
        }
    }

    /** Returns the endpoint's record with the expected services. If it lacked one, it now awaits its assignment. */
    @GuardedBy("lock")
    private EndpointRecord withExpected(Attachment endpoint) {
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

    @GuardedBy("lock")
    private List<String> missingFrom(List<String> services, Attachment endpoint) {
        return expected.getOrDefault(lowerCase(endpoint.name()), List.of()).stream()
                .filter(service -> services.stream().noneMatch(service::equalsIgnoreCase))
                .toList();
    }

    public void assign(String endpoint, List<String> services) {
        services.forEach(service -> LegalName.check("service", service));
        if (!services.isEmpty()) {
            find(endpoint).routeReplies(hasOtherNetworks);
        }
        synchronized (lock) {
            try (var _ = lock.change()) {
                Attachment assigned = require(endpoint);
                List<String> missing = missingFrom(services, assigned);
                List<String> all = union(services, missing);
                var _ = withServices(assigned, all); // validates the number of services
                policies.requireEnforceable(assigned.spec(), assigned.options(), all);
                if (missing.isEmpty()) {
                    assigned.health().setAwaitsAssignment(false);
                }
                reannounce(assigned, withServices(assigned, all));
                List<IpAddress> addresses = assigned.spec().addresses();
                clients.serve(network.vni(), assigned.isCutOff() ? List.of() : all, addresses);
            }
        }
    }

    private static EndpointRecord withServices(Attachment endpoint, List<String> services) {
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

    public void setReadiness(String endpoint, Readiness readiness) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                Attachment changed = require(endpoint);
                changed.health().setReadiness(readiness);
                reannounce(changed);
            }
        }
    }

    public void setAdmission(String endpoint, BackendAdmission admission) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                Attachment changed = require(endpoint);
                changed.health().setAdmission(admission);
                reannounce(changed);
            }
        }
    }

    public void setMetadata(Attachment endpoint, Metadata metadata) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                if (!endpoint.equals(network.endpoint(endpoint.name()))) {
                    throw new RefusedException(Reason.CLOSED, "endpoint \"" + endpoint.name() + "\" is closed");
                }
                reannounce(endpoint, endpoint.record().withMetadata(metadata));
            }
        }
    }

    public boolean probe(String endpoint, HealthCheck check) {
        Attachment probed = find(endpoint);
        return probed.spec().place() instanceof EndpointSpec.Place.InMemory
                || probed.health().passes(check);
    }

    public void drain(String endpoint, Duration time) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                Attachment drained = require(endpoint);
                ServiceRole role = requireRole(drained);
                var _ = role.draining(time); // validates the timeout
                drained.health().drain(time);
                reannounce(drained);
                RareEvents.drain(env.name(), network.name(), role.service(), endpoint, "drained");
            }
        }
    }

    public void resume(String endpoint) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                Attachment resumed = require(endpoint);
                ServiceRole role = requireRole(resumed);
                resumed.health().resume();
                reannounce(resumed);
                RareEvents.drain(env.name(), network.name(), role.service(), endpoint, "resumed");
            }
        }
    }

    private Attachment find(String name) {
        synchronized (lock) {
            return require(name);
        }
    }

    @GuardedBy("lock")
    private Attachment require(String name) {
        Attachment endpoint = network.endpoint(name);
        if (endpoint == null) {
            network.requireOpen();
            throw new IllegalStateException("network \"" + network.name() + "\" has no endpoint \"" + Excerpt.of(name)
                    + "\" on node \"" + env.name() + "\"" + locationHint(name));
        }
        return endpoint;
    }

    private static ServiceRole requireRole(Attachment endpoint) {
        ServiceRole role = endpoint.record().role();
        if (role == null) {
            throw new IllegalStateException("endpoint \"" + endpoint.name() + "\" is not a backend of any service");
        }
        return role;
    }

    public void onHealthChanged(Attachment endpoint) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                reannounce(endpoint);
            }
        }
    }

    /** Announces the endpoint's backend state if it has changed. */
    @GuardedBy("lock")
    private void reannounce(Attachment endpoint) {
        EndpointRecord before = endpoint.record();
        ServiceRole role = before.role();
        if (role == null) {
            return;
        }
        reannounce(endpoint, before.withServices(endpoint.health().of(role), before.additionalServices()));
    }

    @GuardedBy("lock")
    private void reannounce(Attachment endpoint, EndpointRecord after) {
        EndpointRecord before = endpoint.record();
        if (after.equals(before)) {
            return;
        }
        String name = endpoint.name();
        endpoint.setRecord(after);
        if (endpoint.isCutOff()) {
            return;
        }
        if (!after.services().equals(before.services())) {
            policies.guard(endpoint);
        }
        membership.member().ifPresent(member -> member.announce(name, after));
        known.attached(env.name(), name, after);
    }

    /**
     * Collects the health checks to run on local endpoints, after endpoints or services have changed.
     *
     * @param requested the map to which the checks are added. In-memory endpoints are not checked
     */
    public void collectHealthChecks(Map<EndpointHealth, HealthCheck> requested) {
        synchronized (lock) {
            for (Attachment endpoint : network.endpoints()) {
                HealthCheck check = healthCheckOf(endpoint);
                if (check != null) {
                    requested.put(endpoint.health(), check);
                } else if (!endpoint.health().isHealthy()) {
                    endpoint.health().reset();
                    reannounce(endpoint);
                }
            }
        }
    }

    @GuardedBy("lock")
    private @Nullable HealthCheck healthCheckOf(Attachment endpoint) {
        ServiceRole role = endpoint.record().role();
        if (role == null
                || endpoint.health().hasReadiness()
                || endpoint.spec().place() instanceof EndpointSpec.Place.InMemory) {
            return null;
        }
        ServiceRecord service = known.definitions().service(NameInNetwork.of(network.vni(), role.service()));
        return service == null ? null : service.spec().health();
    }

    @GuardedBy("lock")
    private String locationHint(String endpoint) {
        return known.all(network.vni()).stream()
                .flatMap(service -> service.backends().stream())
                .filter(backend -> backend.name().equals(endpoint))
                .findFirst()
                .map(backend -> ": it is on node \"" + backend.node() + "\": send the request to that node")
                .orElse("");
    }
}
