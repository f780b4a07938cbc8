package io.dunlin.node.network.services;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.lb.Backend;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.lb.internal.AvoidedPort;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.Problem;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.ServiceWatcher;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.node.state.services.NameInNetwork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** All known services of one network, wherever they were created. Thread-safe. */
public record ServiceCatalog(
        NodeLock lock,
        NetworkState network,
        @GuardedBy("lock") KnownServices services,
        @GuardedBy("lock") Identities identities,
        AtomicReference<ServiceTable> table,
        AtomicReference<ServiceDirectory> directory,
        LongSupplier nanoClock) {
    public List<ServiceStatus> all() {
        synchronized (lock) {
            return services.all(network.vni());
        }
    }

    /** Returns the DNS zone, or empty if the network is closed. Lock-free. */
    public Optional<Zone> zone() {
        return Optional.ofNullable(directory.get().zone(network.vni().value()));
    }

    public Optional<ServiceStatus> status(String name) {
        synchronized (lock) {
            return services.status(NameInNetwork.of(network.vni(), name));
        }
    }

    /** Returns false if the name of a node's endpoint leads to an older endpoint instead. */
    public boolean hasName(String node, String endpoint) {
        synchronized (lock) {
            return services.names().hasName(network.vni(), node, endpoint);
        }
    }

    /** Returns false if the name of a local endpoint leads to an older endpoint instead. */
    public boolean hasName(String endpoint) {
        synchronized (lock) {
            return hasName(services.self(), endpoint);
        }
    }

    /** Reports the names that do not lead to all of their live endpoints. */
    public List<Problem> nameProblems() {
        synchronized (lock) {
            return services.names().contests(network.vni()).stream()
                    .flatMap(contest -> contest.describe().stream()
                            .map(detail -> new Problem(
                                    Problem.ERROR,
                                    "name " + network.name() + "/"
                                            + contest.name().lowerCase(),
                                    detail)))
                    .toList();
        }
    }

    public Optional<ServiceStatus> forwardingStatus(String name) {
        synchronized (lock) {
            return services.forwardingStatus(NameInNetwork.of(network.vni(), name));
        }
    }

    /** Returns a snapshot of the readiness of a service's backends. Lock-free. */
    public Function<ServiceStatus.BackendStatus, Readiness> readiness(String service) {
        return byStatus(table.getAcquire().readiness(network.vni().value(), service), Readiness.READY);
    }

    /** Returns a snapshot of the ports on which this node avoids a service's backends. */
    public Function<ServiceStatus.BackendStatus, List<AvoidedPort>> avoided(String service) {
        return byStatus(table.getAcquire().avoided(network.vni().value(), service, nanoClock.getAsLong()), List.of());
    }

    private static <T> Function<ServiceStatus.BackendStatus, T> byStatus(Map<Backend, T> values, T otherwise) {
        var byNodeAndName = new HashMap<List<String>, T>();
        values.forEach((backend, value) -> byNodeAndName.put(List.of(backend.node(), backend.name()), value));
        return backend -> byNodeAndName.getOrDefault(List.of(backend.node(), backend.name()), otherwise);
    }

    public AutoCloseable watch(ServiceWatcher watcher) {
        synchronized (lock) {
            network.requireOpen();
            return services.watches().add(network.vni(), watcher);
        }
    }

    public void setAliases(String service, List<String> aliases) {
        LegalName.check("service", service);
        synchronized (lock) {
            try (var _ = lock.change()) {
                network.requireOpen();
                services.setAliases(network.vni(), service, aliases);
            }
        }
    }

    public void setLabels(String service, Map<String, String> labels) {
        LegalName.check("service", service);
        synchronized (lock) {
            try (var _ = lock.change()) {
                network.requireOpen();
                identities.setLabels(network.vni(), service, labels);
            }
        }
    }
}
