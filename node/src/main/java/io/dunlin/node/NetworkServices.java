package io.dunlin.node;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.lb.LegalName;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.lb.dns.Zone;
import io.dunlin.node.background.LogOnce;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.node.state.services.ServiceDefinitions;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Manages the services of a network. Services that are created with {@link OverlayNetwork#service} are announced to the
 * cluster by this node. The network's owner node allocates both virtual IPs and endpoint addresses, so the two never
 * collide. Thread-safe.
 *
 * <p>Creating a service that already exists in the cluster makes this node announce the existing service too, with the
 * same virtual IP. If nodes create services with the same name during a network partition, they converge on the oldest
 * one once the partition heals.
 */
public final class NetworkServices {
    private static final PrintableLog LOG = PrintableLog.of(NetworkServices.class);

    private final NodeContext node;
    private final OverlayNetwork network;
    private final LocalBackends backends;

    // Guarded by the node's lock.
    private final Map<NameInNetwork, OverlayService> services = new LinkedHashMap<>();
    private final Set<NameInNetwork> creating = new HashSet<>();
    private final LogOnce warned = new LogOnce();

    NetworkServices(NodeContext node, OverlayNetwork network) {
        this.node = node;
        this.network = network;
        this.backends = new LocalBackends(node, network);
    }

    LocalBackends backends() {
        return backends;
    }

    Object lock() {
        return node.lock();
    }

    /**
     * Implements {@link OverlayNetwork#service}: creates the service, or joins an existing service with the same name.
     */
    OverlayService add(ServiceSpec requested) throws IOException {
        NameInNetwork name = nameOf(requested);
        synchronized (lock()) {
            network.requireOpen();
            if (!creating.add(name)) {
                throw new IllegalStateException("network \"" + networkName() + "\": service \"" + requested.name()
                        + "\" is already being created");
            }
        }
        try {
            OverlayService joined = joinIfExists(requested, name);
            return joined == null ? create(requested, name) : joined;
        } finally {
            synchronized (lock()) {
                creating.remove(name);
            }
        }
    }

    /** Implements {@link OverlayNetwork#service(RestrictedServiceSpec)}. */
    OverlayService add(RestrictedServiceSpec requested) throws IOException {
        ServiceSpec spec = requested.spec();
        NetworkPolicies policies = network.policies();
        AccessPolicy previous = node.change(() -> {
            // A request that is bound to fail must not change the rules, even briefly.
            requireFree(spec, nameOf(spec));
            ServiceRecord existing = definitions().oldest(nameOf(spec));
            if (existing != null) {
                requireMatching(spec, existing);
            }
            AccessPolicy current = policies.get(spec.name());
            policies.set(spec.name(), requested.policy());
            return current;
        });
        try {
            return add(spec);
        } catch (IOException | RuntimeException e) {
            node.change(() -> policies.restore(spec.name(), requested.policy(), previous));
            throw e;
        }
    }

    /**
     * Joins an existing service with the given name, so that this node also announces the service through gossip.
     * Returns null if no node in the cluster announces that service.
     */
    private @Nullable OverlayService joinIfExists(ServiceSpec requested, NameInNetwork name) {
        return node.<@Nullable OverlayService, RuntimeException>change(() -> {
            requireFree(requested, name);
            ServiceRecord existing = definitions().oldest(name);
            return existing == null ? null : join(requested, name, existing);
        });
    }

    private OverlayService create(ServiceSpec requested, NameInNetwork name) throws IOException {
        boolean isVip = requested.mode() == Service.Mode.VIP;
        String holder = HolderNames.ofVips(requested.name());
        List<IpAddress> vips =
                isVip ? node.addresses().attach(networkName(), holder, requested.vips()) : List.of(); // may block
        try {
            return node.change(() -> {
                OverlayService joined =
                        // another node may have created the service while the virtual IPs were being allocated
                        joinIfExists(requested, name);
                if (joined != null) {
                    return joined;
                }
                var created = new ServiceRecord(
                        network.vni(),
                        requested.vips(vips),
                        node.name(),
                        node.wallClock().getAsLong());
                return register(name, created);
            });
        } catch (RuntimeException e) {
            node.addresses().detach(networkName(), holder);
            throw e;
        }
    }

    private OverlayService join(ServiceSpec requested, NameInNetwork name, ServiceRecord existing) {
        requireMatching(requested, existing);
        claimVips(existing);
        return register(name, existing);
    }

    private void requireMatching(ServiceSpec requested, ServiceRecord existing) {
        if (!requested.matches(existing.spec())) {
            throw new IllegalStateException("network \"" + networkName() + "\" already has a different service \""
                    + requested.name() + "\", created by node \"" + existing.creator() + "\": existing: "
                    + existing.spec().describe() + "; requested: " + requested.describe());
        }
    }

    private OverlayService register(NameInNetwork name, ServiceRecord record) {
        var service = new OverlayService(this, record);
        services.put(name, service);
        announce(record);
        return service;
    }

    private void announce(ServiceRecord record) {
        node.services().announce(record.key(), record);
        ClusterMember member = node.member();
        if (member == null) {
            return;
        }
        if (node.addresses().distributesService(networkName(), record.spec().name())) {
            member.withdrawService(record.key()); // An earlier definition may have been announced.
        } else {
            member.announce(record);
        }
    }

    /**
     * Claims the service's existing virtual IPs for this node, so that they stay allocated after the node that created
     * the service leaves the cluster.
     */
    private void claimVips(ServiceRecord record) {
        if (!record.vips().isEmpty()) {
            node.addresses()
                    .claimStatic(
                            networkName(),
                            Map.of(HolderNames.ofVips(record.spec().name()), record.vips()));
        }
    }

    /**
     * Resolves service name conflicts: if another node created an equivalent service with the same name earlier, the
     * local service adopts that older definition. The caller must hold the node's lock.
     */
    void adoptOlderDefinitions() {
        definitions().contestedNames().forEach(name -> {
            OverlayService service = services.get(name);
            if (service == null) {
                return;
            }
            ServiceRecord own = service.record();
            ServiceRecord oldest = definitions().oldest(name);
            if (oldest == null || !oldest.isOlderThan(own)) {
                return;
            }
            if (own.spec().vips(List.of()).matches(oldest.spec())) {
                service.setRecord(oldest);
                announce(oldest);
                claimVips(oldest);
            } else if (warned.isNew(name.lowerCase() + " of " + oldest.creator())) {
                LOG.warn(
                        "node {}: there are two services {} in network {}: the local service ({}) is newer, and is ignored as long as the service created by node {} exists ({})",
                        node.name(),
                        own.spec().name(),
                        networkName(),
                        own.spec().describe(),
                        oldest.creator(),
                        oldest.spec().describe());
            }
        });
    }

    void remove(OverlayService service) {
        node.change(() -> {
            ServiceRecord record = service.record();
            if (!services.remove(nameOf(record.spec()), service)) {
                return;
            }
            node.services().announce(record.key(), null);
            ClusterMember member = node.member();
            if (member != null) {
                member.withdrawService(record.key());
            }
            if (!record.vips().isEmpty()) {
                node.addresses()
                        .detach(networkName(), HolderNames.ofVips(record.spec().name()));
            }
        });
    }

    /** Removes all services that this node announces in the network. The caller must hold the node's lock. */
    void close() {
        List.copyOf(services.values()).forEach(OverlayService::close);
    }

    /** Returns the service with the given name, ignoring case, if this node announces it. */
    public Optional<OverlayService> own(String name) {
        synchronized (lock()) {
            return Optional.ofNullable(services.get(NameInNetwork.of(network.vni(), name)));
        }
    }

    /** Returns all known services in the network, local and remote, sorted by name. */
    public List<ServiceStatus> all() {
        synchronized (lock()) {
            return node.services().all(network.vni());
        }
    }

    /**
     * Returns an immutable snapshot of the network's DNS zone, for use with a {@link io.dunlin.lb.dns.DnsResponder}.
     * Lock-free.
     *
     * @return the zone, or empty if the network is closed
     */
    public Optional<Zone> zone() {
        return Optional.ofNullable(
                node.services().directory().get().zone(network.vni().value()));
    }

    /** Returns the status of the service with the given name, ignoring case, or empty if the service is unknown. */
    public Optional<ServiceStatus> status(String name) {
        synchronized (lock()) {
            return node.services().status(NameInNetwork.of(network.vni(), name));
        }
    }

    /**
     * Returns a snapshot of the {@linkplain #setReadiness readiness} of a service's backends, on all nodes. It gives the
     * closed ports of a healthy backend, and {@link Readiness#STARTING} for a backend that is unhealthy because it is
     * starting. For any other backend it gives {@link Readiness#READY}, and the backend's state alone decides. Watchers
     * are notified of changes. Lock-free.
     */
    public Function<ServiceStatus.BackendStatus, Readiness> readiness(String service) {
        var byNodeAndName = new HashMap<List<String>, Readiness>();
        node.services()
                .table()
                .getAcquire()
                .readiness(network.vni().value(), service)
                .forEach((backend, readiness) -> byNodeAndName.put(List.of(backend.node(), backend.name()), readiness));
        return backend -> byNodeAndName.getOrDefault(List.of(backend.node(), backend.name()), Readiness.READY);
    }

    /**
     * Registers a watcher for all future service changes. When the network is closed, the watcher is notified of the
     * removal of each service.
     *
     * @return a handle that unregisters the watcher when it is closed
     * @throws IllegalStateException if the network is closed
     */
    public AutoCloseable watch(ServiceWatcher watcher) {
        synchronized (lock()) {
            network.requireOpen();
            return node.services().watches().add(network.vni(), watcher);
        }
    }

    /**
     * Replaces the aliases of a service, which need not exist yet. For the workloads of this node, an alias resolves
     * like the service's name, also after {@code tasks.}. A name that several services share resolves to all of them.
     * Aliases are not announced to other nodes; in a swarm, each node gets them from the managers.
     *
     * @throws IllegalArgumentException if a name is invalid
     * @throws IllegalStateException if the network is closed
     */
    public void setAliases(String service, List<String> aliases) {
        LegalName.check("service", service);
        node.change(() -> {
            network.requireOpen();
            node.services().setAliases(network.vni(), service, aliases);
        });
    }

    /**
     * Replaces the labels that the backends of a service inherit, as seen by the access rules and {@linkplain Caller
     * callers} of this node. They override an endpoint's own labels. The service need not exist yet, and an empty map
     * removes its labels. Like aliases, they are not announced to other nodes; in a swarm, each node gets them from the
     * managers.
     *
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if the network is closed
     */
    public void setLabels(String service, Map<String, String> labels) {
        LegalName.check("service", service);
        node.change(() -> {
            network.requireOpen();
            node.identities().setLabels(network.vni(), service, labels);
        });
    }

    /**
     * Sets the services for which a local endpoint is a backend, replacing any previous assignment. The services need
     * not exist yet. If the endpoint is drained or fails its health check, all of these services are affected.
     *
     * @param services the names of up to nine services
     * @throws IllegalArgumentException if a name is invalid, or there are too many services
     * @throws IllegalStateException if this node has no such endpoint
     */
    public void assign(String endpoint, List<String> services) {
        backends.assign(endpoint, services);
    }

    /**
     * Declares the services for which an endpoint will be a backend, usually before it is attached. Its first
     * announcement then carries them, so their {@linkplain NetworkPolicies policies} guard it from its first packet, and
     * other services recognize it as a caller. It is a {@linkplain Readiness#STARTING starting} backend, which receives
     * no flows, until one call of {@link #assign} names all of these services.
     *
     * <p>The declaration also applies to later endpoints with the same name, and {@code assign} cannot remove its
     * services. Clearing it does not change an attached endpoint.
     *
     * @param services the names of up to eight services, or an empty list to clear the declaration
     * @throws IllegalArgumentException if a name is invalid, or there are too many services
     */
    public void expect(String endpoint, List<String> services) {
        backends.expect(endpoint, services);
    }

    /**
     * Sets the readiness of a local endpoint, for all of its services. It may be set before the endpoint is
     * {@linkplain #assign assigned} to a service, so that no connection arrives early, and lasts until the endpoint is
     * detached. Setting the same value again announces nothing.
     *
     * <p>From the first call on, the caller is responsible for the endpoint's health: the node does not run the
     * service's {@linkplain ServiceSpec#health health check} on it. Use {@link #probe} to run that check.
     *
     * @throws IllegalStateException if this node has no such endpoint
     */
    public void setReadiness(String endpoint, Readiness readiness) {
        backends.setReadiness(endpoint, readiness);
    }

    /**
     * Probes a local endpoint once, from inside its network namespace, and returns whether it responded. Blocks for at
     * most the check's timeout. An in-memory endpoint is not probed, and always passes.
     *
     * @throws IllegalStateException if this node has no such endpoint
     */
    public boolean probe(String endpoint, HealthCheck check) {
        return backends.probe(endpoint, check);
    }

    /**
     * Drains a local backend: it receives no new flows, while existing flows continue. Flows that are still open after
     * {@code time} are reset. Each client node starts this timeout when it learns that the backend is draining. The
     * endpoint stays attached.
     *
     * @param time the drain timeout, at most one day
     * @throws IllegalArgumentException if the timeout is negative or too long
     * @throws IllegalStateException if this node has no such endpoint, or the endpoint is not a backend of a service
     */
    public void drain(String endpoint, Duration time) {
        backends.drain(endpoint, time);
    }

    /**
     * Cancels a {@link #drain}, so that the endpoint receives new flows again unless it is known to be unhealthy.
     *
     * @throws IllegalStateException if this node has no such endpoint, or the endpoint is not a backend of a service
     */
    public void resume(String endpoint) {
        backends.resume(endpoint);
    }

    private void requireFree(ServiceSpec requested, NameInNetwork name) {
        network.requireOpen();
        if (services.containsKey(name)) {
            throw new IllegalStateException(
                    "network \"" + networkName() + "\" already has a service \"" + requested.name() + "\"");
        }
        for (IpAddress vip : requested.vips()) {
            network.plan().require("service \"" + requested.name() + "\"", vip);
            NameInNetwork other = definitions().ownerOf(network.vni(), vip);
            if (other != null && !other.equals(name)) {
                throw new IllegalStateException("service \"" + requested.name() + "\": address " + vip
                        + " is the VIP of service \"" + other.lowerCase() + "\": choose another address");
            }
            if (network.isTaken(vip)) {
                throw new IllegalStateException("service \"" + requested.name() + "\": address " + vip
                        + " is in use by an endpoint: choose another address");
            }
        }
    }

    private ServiceDefinitions definitions() {
        return node.services().definitions();
    }

    private NameInNetwork nameOf(ServiceSpec spec) {
        return NameInNetwork.of(network.vni(), spec.name());
    }

    private String networkName() {
        return network.spec().name();
    }
}
