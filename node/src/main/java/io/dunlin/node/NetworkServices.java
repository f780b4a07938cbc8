package io.dunlin.node;

import static io.dunlin.node.background.NodeLog.LOG;

import io.dunlin.lb.LegalName;
import io.dunlin.lb.Service;
import io.dunlin.lb.dns.Zone;
import io.dunlin.node.addresses.Holders;
import io.dunlin.node.background.RareEvents;
import io.dunlin.node.background.SaidOnce;
import io.dunlin.node.peers.ClusterMember;
import io.dunlin.node.records.EndpointRecord;
import io.dunlin.node.records.ServiceRecord;
import io.dunlin.node.records.ServiceRole;
import io.dunlin.node.services.EndpointHealth;
import io.dunlin.node.services.NameInNetwork;
import io.dunlin.node.services.ServiceDefinitions;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The services of a network. This node announces the services that were created on it with
 * {@link OverlayNetwork#service}. The network's owner allocates both virtual IPs and endpoint addresses, so the two
 * never collide. Thread-safe.
 *
 * <p>If a service is created that already exists in the cluster, this node also announces the existing service, with
 * its existing virtual IP. If nodes create services with the same name during a network partition, they converge on the
 * oldest one once the partition heals.
 */
public final class NetworkServices {
    private final NodeContext node;
    private final OverlayNetwork network;

    // Guarded by the node's lock.
    private final Map<NameInNetwork, OverlayService> services = new LinkedHashMap<>();
    private final Set<NameInNetwork> making = new HashSet<>();
    private final SaidOnce said = new SaidOnce();

    NetworkServices(NodeContext node, OverlayNetwork network) {
        this.node = node;
        this.network = network;
    }

    Object lock() {
        return node.lock();
    }

    /** See {@link OverlayNetwork#service}. */
    OverlayService add(ServiceSpec asked) throws IOException {
        NameInNetwork name = nameOf(asked);
        synchronized (lock()) {
            network.requireOpen();
            if (!making.add(name)) {
                throw new IllegalStateException(
                        "network \"" + networkName() + "\": service \"" + asked.name() + "\" is already being created");
            }
        }
        try {
            OverlayService joined = joinIfThere(asked, name);
            return joined == null ? make(asked, name) : joined;
        } finally {
            synchronized (lock()) {
                making.remove(name);
            }
        }
    }

    /** Joins the existing service with the given name. Returns null if no node announces one. */
    private @Nullable OverlayService joinIfThere(ServiceSpec asked, NameInNetwork name) {
        return node.<@Nullable OverlayService, RuntimeException>change(() -> {
            requireFree(asked, name);
            ServiceRecord there = definitions().eldest(name);
            return there == null ? null : join(asked, name, there);
        });
    }

    private OverlayService make(ServiceSpec asked, NameInNetwork name) throws IOException {
        boolean isVip = asked.mode() == Service.Mode.VIP;
        String holder = Holders.ofVips(asked.name());
        List<IpAddress> vips =
                isVip ? node.addresses().attach(networkName(), holder, asked.vips()) : List.of(); // may block
        try {
            return node.change(() -> {
                OverlayService joined = joinIfThere(asked, name); // another node may have announced it in the meantime
                if (joined != null) {
                    return joined;
                }
                var made = new ServiceRecord(
                        network.vni(),
                        asked.vips(vips),
                        node.name(),
                        node.wallClock().getAsLong());
                return enter(name, made);
            });
        } catch (RuntimeException e) {
            node.addresses().detach(networkName(), holder);
            throw e;
        }
    }

    private OverlayService join(ServiceSpec asked, NameInNetwork name, ServiceRecord there) {
        if (!asked.isLike(there.spec())) {
            throw new IllegalStateException("network \"" + networkName() + "\" already has a different service \""
                    + asked.name() + "\", created by node \"" + there.maker() + "\": existing: "
                    + there.spec().text() + "; requested: " + asked.text());
        }
        claimVips(there);
        return enter(name, there);
    }

    private OverlayService enter(NameInNetwork name, ServiceRecord record) {
        var service = new OverlayService(this, record);
        services.put(name, service);
        tell(record);
        return service;
    }

    private void tell(ServiceRecord record) {
        node.services().tell(record.key(), record);
        ClusterMember member = node.member();
        if (member != null) {
            member.announce(record);
        }
    }

    /**
     * Claims the virtual IPs that the service already has, so that they stay allocated after the node that created it
     * is gone.
     */
    private void claimVips(ServiceRecord record) {
        if (!record.vips().isEmpty()) {
            node.addresses()
                    .know(networkName(), Map.of(Holders.ofVips(record.spec().name()), record.vips()));
        }
    }

    /**
     * Adopts the definition of any older service with the same name as a local one. The caller must hold the node's
     * lock.
     */
    void revise() {
        services.forEach((name, service) -> {
            ServiceRecord own = service.record();
            ServiceRecord eldest = definitions().eldest(name);
            if (eldest == null || !eldest.isElderThan(own)) {
                return;
            }
            if (own.spec().vips(List.of()).isLike(eldest.spec())) {
                service.become(eldest);
                tell(eldest);
                claimVips(eldest);
            } else if (said.isNew(name.folded() + " of " + eldest.maker())) {
                LOG.warn(
                        "node {}: there are two services {} in network {}: the local one ({}) is newer, and is ignored while that of node {} exists ({})",
                        node.name(),
                        own.spec().name(),
                        networkName(),
                        own.spec().text(),
                        eldest.maker(),
                        eldest.spec().text());
            }
        });
    }

    void remove(OverlayService service) {
        node.change(() -> {
            ServiceRecord record = service.record();
            if (!services.remove(nameOf(record.spec()), service)) {
                return;
            }
            node.services().tell(record.key(), null);
            ClusterMember member = node.member();
            if (member != null) {
                member.withdrawService(record.key());
            }
            if (!record.vips().isEmpty()) {
                node.addresses()
                        .detach(networkName(), Holders.ofVips(record.spec().name()));
            }
        });
    }

    /** Removes all services of this node. The caller must hold the node's lock. */
    void close() {
        List.copyOf(services.values()).forEach(OverlayService::close);
    }

    /** Returns the service with the given name, ignoring case, if this node announces it. */
    public Optional<OverlayService> own(String name) {
        synchronized (lock()) {
            return Optional.ofNullable(services.get(NameInNetwork.of(network.vni(), name)));
        }
    }

    /** Returns all known services of this node and other nodes, sorted by name. */
    public List<ServiceStatus> all() {
        synchronized (lock()) {
            return node.services().all(network.vni());
        }
    }

    /**
     * Returns an immutable snapshot of the network's DNS names, for a {@link io.dunlin.lb.dns.DnsResponder}. Takes no lock.
     *
     * @return empty if the network is closed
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
     * Makes a local endpoint a backend of exactly the given services, which need not exist yet. Draining the endpoint,
     * or a failed health check, affects all of them.
     *
     * @param services the names of up to nine services
     * @throws IllegalArgumentException if a name is invalid, or there are too many services
     * @throws IllegalStateException if this node has no such endpoint
     */
    public void assign(String endpoint, List<String> services) {
        node.change(() -> {
            Endpoint assigned = require(endpoint);
            services.forEach(service -> LegalName.check("service", service));
            if (services.isEmpty()) {
                retell(assigned, assigned.record().behind(null, List.of()));
            } else {
                ServiceRole role =
                        ServiceRole.of(services.getFirst(), assigned.spec().weight());
                retell(
                        assigned,
                        assigned.record().behind(assigned.health().of(role), services.subList(1, services.size())));
            }
            node.clients()
                    .serve(
                            network.vni(),
                            services,
                            assigned.spec().addresses(),
                            network.spec().subnets());
        });
    }

    /**
     * Drains a local backend: it receives no new flows of its service, while existing flows continue. Flows that remain
     * after {@code time} are reset. Each client's node measures that time from when it learns of the drain. The
     * endpoint stays attached.
     *
     * @param time the drain timeout, at most one day
     * @throws IllegalArgumentException if the timeout is negative or too long
     * @throws IllegalStateException if this node has no such endpoint, or the endpoint is not a backend of a service
     */
    public void drain(String endpoint, Duration time) {
        node.change(() -> {
            Endpoint drained = require(endpoint);
            ServiceRole role = requireRole(drained);
            var _ = role.draining(time); // validates the timeout
            drained.health().drain(time);
            retell(drained);
            record(role, endpoint, "drained");
        });
    }

    /**
     * Cancels a {@link #drain}, so that the endpoint receives new flows again unless it is known to be unhealthy.
     *
     * @throws IllegalStateException if this node has no such endpoint, or the endpoint is not a backend of a service
     */
    public void resume(String endpoint) {
        node.change(() -> {
            Endpoint resumed = require(endpoint);
            ServiceRole role = requireRole(resumed);
            resumed.health().resume();
            retell(resumed);
            record(role, endpoint, "resumed");
        });
    }

    private void record(ServiceRole role, String backend, String change) {
        RareEvents.drain(node.name(), networkName(), role.service(), backend, change);
    }

    private Endpoint require(String name) {
        Endpoint endpoint = network.endpoint(name);
        if (endpoint == null) {
            throw new IllegalStateException("network \"" + networkName() + "\" has no endpoint \"" + name
                    + "\" on node \"" + node.name() + "\"" + whereInstead(name));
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
    void found(Endpoint endpoint) {
        node.change(() -> retell(endpoint));
    }

    /** Announces the endpoint's backend state if it has changed. */
    private void retell(Endpoint endpoint) {
        EndpointRecord before = endpoint.record();
        ServiceRole role = before.role();
        if (role == null) {
            return;
        }
        retell(endpoint, before.behind(endpoint.health().of(role), before.further()));
    }

    private void retell(Endpoint endpoint, EndpointRecord after) {
        EndpointRecord before = endpoint.record();
        if (after.equals(before)) {
            return;
        }
        String name = endpoint.spec().name();
        endpoint.become(after);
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
     * @param asked the map to which the checks are added. In-memory endpoints are not checked
     */
    void reviseHealth(Map<EndpointHealth, HealthCheck> asked) {
        for (Endpoint endpoint : network.endpoints()) {
            HealthCheck how = healthCheckOf(endpoint);
            if (how == null) {
                endpoint.health().forget();
                retell(endpoint);
            } else {
                asked.put(endpoint.health(), how);
            }
        }
    }

    private @Nullable HealthCheck healthCheckOf(Endpoint endpoint) {
        ServiceRole role = endpoint.record().role();
        if (role == null || endpoint.spec().place() instanceof EndpointSpec.Place.InMemory) {
            return null;
        }
        ServiceRecord service = definitions().service(NameInNetwork.of(network.vni(), role.service()));
        return service == null ? null : service.spec().health();
    }

    private String whereInstead(String endpoint) {
        return node.services().all(network.vni()).stream()
                .flatMap(service -> service.backends().stream())
                .filter(backend -> backend.name().equals(endpoint))
                .findFirst()
                .map(backend -> ": it is on node \"" + backend.node() + "\": send the request to that node")
                .orElse("");
    }

    private void requireFree(ServiceSpec asked, NameInNetwork name) {
        network.requireOpen();
        if (services.containsKey(name)) {
            throw new IllegalStateException(
                    "network \"" + networkName() + "\" already has a service \"" + asked.name() + "\"");
        }
        for (IpAddress vip : asked.vips()) {
            network.plan().require("service \"" + asked.name() + "\"", vip);
            NameInNetwork other = definitions().ownerOf(network.vni(), vip);
            if (other != null && !other.equals(name)) {
                throw new IllegalStateException("service \"" + asked.name() + "\": address " + vip
                        + " is the VIP of service \"" + other.folded() + "\": choose another address");
            }
            if (network.isTaken(vip)) {
                throw new IllegalStateException("service \"" + asked.name() + "\": address " + vip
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
