package io.dunlin.node.services;

import static io.dunlin.node.background.NodeLog.LOG;

import io.dunlin.gossip.Row;
import io.dunlin.lb.Backend;
import io.dunlin.lb.NamedEndpoint;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.ServiceDirectory;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Refusals;
import io.dunlin.node.background.SaidOnce;
import io.dunlin.node.path.ServedNetworks;
import io.dunlin.node.peers.Claim;
import io.dunlin.node.peers.GossipedPeers;
import io.dunlin.node.peers.RowKeeper;
import io.dunlin.node.records.EndpointRecord;
import io.dunlin.node.records.RowKey;
import io.dunlin.node.records.ServiceRecord;
import io.dunlin.node.services.ServiceDefinitions.Told;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The services, backends and endpoint names of a node's networks, combined from local state and gossip. Changes are
 * recorded individually. {@link #renew} publishes a burst of them as one snapshot, and {@link #settle} also notifies
 * the watchers. Because watchers may call the node, {@code settle} must be the last action under the lock. Guarded by
 * the node's lock, except that any thread may read the snapshots.
 */
public final class KnownServices implements RowKeeper, GossipedPeers.EndpointWatcher {
    /** The generation of local and static endpoints, which gives them precedence over all gossiped ones. */
    private static final long OWN = -1;

    private final String self;
    private final LongSupplier nanoClock;

    /**
     * The service table. Published with release semantics, and read with acquire semantics for each packet to a service
     * and each DNS query.
     */
    private final AtomicReference<ServiceTable> table;

    private final AtomicReference<ServiceDirectory> directory;

    private final ServedNetworks served;
    private final Runnable whenServed;
    private final Runnable whenTouched;
    private final ServiceWatches watches;
    private final Refusals refusals;

    private final ServiceDefinitions definitions = new ServiceDefinitions();
    private final Map<Vni, GossipedPeers.Addresses> networks = new HashMap<>();
    private final EndpointClaims endpoints = new EndpointClaims();
    private final SaidOnce said = new SaidOnce();
    private final Set<NameInNetwork> changedServices = new LinkedHashSet<>();
    private final Set<NameInNetwork> changedEndpoints = new LinkedHashSet<>();

    /**
     * @param whenServed runs after the data path's services or backends have changed; must return quickly
     * @param whenTouched runs when services or their backends may have changed; it may modify them again
     */
    public KnownServices(
            String self,
            LongSupplier nanoClock,
            Refusals refusals,
            ErrorLog errors,
            Runnable whenServed,
            Runnable whenTouched) {
        this.refusals = refusals;
        this.whenServed = whenServed;
        this.whenTouched = whenTouched;
        this.watches = new ServiceWatches(errors);
        this.served = new ServedNetworks();
        this.self = self;
        this.nanoClock = nanoClock;
        this.table = new AtomicReference<>(ServiceTable.empty(self));
        this.directory = new AtomicReference<>(ServiceDirectory.of(table.getPlain()));
    }

    /** Returns the service table for the data path, which is never older than the {@link #directory}. */
    public AtomicReference<ServiceTable> table() {
        return table;
    }

    /** Returns the DNS directory, which holds the same services together with their names. */
    public AtomicReference<ServiceDirectory> directory() {
        return directory;
    }

    /** Returns the networks that have services, which the data path checks first. */
    public ServedNetworks served() {
        return served;
    }

    public ServiceDefinitions definitions() {
        return definitions;
    }

    // Networks.

    /** Registers a local network. The state already known for it takes effect with the next {@link #settle}. */
    public void opened(Vni vni, ZoneSpec zone, GossipedPeers.Addresses addresses) {
        networks.put(vni, addresses);
        publish(directory.getPlain().with(edit -> edit.putZone(vni, zone)));
        changedServices.addAll(definitions.namesIn(vni));
        changedEndpoints.addAll(endpoints.namesIn(vni));
        definitions.allIn(vni).forEach(told -> examine(told, addresses));
    }

    /**
     * Unregisters a local network and removes its services and names. Its watchers are removed by the next
     * {@link #settle}.
     */
    public void closed(Vni vni) {
        networks.remove(vni);
        changedServices.addAll(definitions.namesIn(vni));
        changedEndpoints.addAll(endpoints.namesIn(vni));
        watches.end(vni);
        renew();
        publish(directory.getPlain().with(edit -> edit.removeZone(vni)));
    }

    // Services.

    /** Returns the registry of service watchers. */
    public ServiceWatches watches() {
        return watches;
    }

    /**
     * Returns the status of the named service as the data path sees it, ignoring case, or empty if there is no such
     * service.
     */
    public Optional<ServiceStatus> status(NameInNetwork name) {
        ServiceTable now = table.getPlain();
        Service service = now.service(name.vni().value(), name.folded());
        ServiceRecord record = definitions.service(name);
        if (service == null || record == null) {
            return Optional.empty();
        }
        Map<Backend, Integer> flows = now.flows(name.vni().value(), service.name());
        List<ServiceStatus.BackendStatus> backends = service.backends().stream()
                .map(backend -> new ServiceStatus.BackendStatus(
                        backend.name(),
                        backend.node(),
                        backend.addresses(),
                        backend.weight(),
                        backend.state(),
                        flows.getOrDefault(backend, 0)))
                .toList();
        return Optional.of(new ServiceStatus(record.spec(), record.maker(), definitions.tellersOf(name), backends));
    }

    /** Returns the status of all services of a network, sorted by name. */
    public List<ServiceStatus> all(Vni vni) {
        return definitions.namesIn(vni).stream()
                .map(this::status)
                .flatMap(Optional::stream)
                .sorted(Comparator.comparing(status -> status.spec().name()))
                .toList();
    }

    /** Records a service that this node announces, or removes it if the record is null. */
    public void tell(String key, @Nullable ServiceRecord record) {
        changedServices.addAll(definitions.put(self, key, record == null ? null : new Told(record, self, false)));
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public void put(Row row) {
        ServiceRecord record = recordIn(row);
        if (record == null) {
            changedServices.addAll(definitions.put(row.owner(), row.key(), null));
            return;
        }
        var told = new Told(record, row.owner(), false);
        changedServices.addAll(definitions.put(row.owner(), row.key(), told));
        GossipedPeers.Addresses network = networks.get(record.vni());
        if (network != null) {
            examine(told, network);
        }
    }

    private @Nullable ServiceRecord recordIn(Row row) {
        ServiceRecord record = refusals.read(row, "service", ServiceRecord::decode);
        if (record == null) {
            return null;
        }
        if (!record.key().equals(row.key())) {
            refusals.refuse(
                    ClusterStats.Refusal.KEY,
                    row.owner(),
                    "the service row \"" + row.key() + "\" contains a record for \"" + record.key() + "\"");
            return null;
        }
        return record;
    }

    /** Counts a rejection for each virtual IP that is not assignable in the network. Such a service is ignored. */
    private void examine(Told told, GossipedPeers.Addresses network) {
        for (IpAddress vip : told.record().vips()) {
            if (!network.admits(vip)) {
                refusals.refuse(
                        ClusterStats.Refusal.ADDRESS,
                        told.teller(),
                        "its service \"" + told.record().key() + "\" has the virtual IP " + vip
                                + ", which is not assignable in VNI "
                                + told.record().vni());
            }
        }
    }

    @Override
    public void remove(Row row, boolean hasFailed) {
        Told before = definitions.told(row.owner(), row.key());
        Told held = hasFailed && before != null ? new Told(before.record(), before.teller(), true) : null;
        changedServices.addAll(definitions.put(row.owner(), row.key(), held));
    }

    @Override
    public void forgot(String table, String owner) {
        for (Told told : definitions.allOf(owner)) {
            if (told.isHeld()) {
                changedServices.addAll(definitions.put(owner, told.record().key(), null));
            }
        }
    }

    // Endpoints.

    /** Adds a local or statically configured endpoint. */
    public void attached(String owner, String name, EndpointRecord endpoint) {
        entered(new Claim(false, OWN, owner, RowKey.of(endpoint.vni(), name), endpoint));
    }

    public void detached(String owner, String name, EndpointRecord endpoint) {
        left(new Claim(false, OWN, owner, RowKey.of(endpoint.vni(), name), endpoint));
    }

    @Override
    public void entered(Claim claim) {
        endpoints.enter(claim, nanoClock.getAsLong(), changedServices);
        changedEndpoints.add(EndpointClaims.nameOf(claim));
    }

    @Override
    public void left(Claim claim) {
        endpoints.leave(claim, changedServices);
        changedEndpoints.add(EndpointClaims.nameOf(claim));
    }

    // Publishing.

    /**
     * Publishes the pending changes and notifies the watchers. Must be called last, because watchers may call the node.
     */
    public void settle() {
        renew();
        watches.tell(this::status);
    }

    /** Publishes the pending changes atomically. Watchers are notified by the next {@link #settle}. */
    public void renew() {
        boolean isTouched = true;
        while (isTouched) {
            isTouched = !changedServices.isEmpty();
            publishChanges();
            if (isTouched) {
                whenTouched.run();
            }
        }
    }

    private void publishChanges() {
        var services = new LinkedHashMap<NameInNetwork, @Nullable Service>();
        var named = new LinkedHashMap<NameInNetwork, @Nullable NamedEndpoint>();
        ServiceTable now = table.getPlain();
        for (NameInNetwork name : changedServices) {
            GossipedPeers.Addresses network = networks.get(name.vni());
            Service service = network == null ? null : service(name, network);
            Service before = now.service(name.vni().value(), name.folded());
            if (service == null ? before != null : !service.equals(before)) {
                services.put(name, service);
            }
        }
        for (NameInNetwork name : changedEndpoints) {
            GossipedPeers.Addresses network = networks.get(name.vni());
            NamedEndpoint endpoint = network == null ? null : endpoints.named(name, network);
            if (network != null) {
                sayIfShared(name);
            }
            NamedEndpoint before = now.endpoint(name.vni().value(), name.folded());
            if (endpoint == null ? before != null : !endpoint.equals(before)) {
                named.put(name, endpoint);
            }
        }
        changedServices.clear();
        changedEndpoints.clear();
        endpoints.forgetDrained();
        if (!services.isEmpty() || !named.isEmpty()) {
            services.keySet().forEach(name -> served.add(name.vni().value()));
            publish(directory.getPlain().with(edit -> {
                putServices(services, edit);
                putEndpoints(named, now, edit);
            }));
            if (!services.isEmpty()) {
                whenServed.run();
                watches.changed(services.keySet());
            }
        }
    }

    /**
     * Publishes the table before the directory, so that a name never resolves to a virtual IP that is not balanced yet.
     */
    private void publish(ServiceDirectory after) {
        table.setRelease(after.table());
        directory.setRelease(after);
    }

    /**
     * Updates services in two passes. Changed virtual IPs are released first, because they may move between services.
     */
    private static void putServices(Map<NameInNetwork, @Nullable Service> services, ServiceDirectory.Edit edit) {
        services.forEach((name, service) -> {
            Service before = edit.service(name.vni(), name.folded());
            if (before == null) {
                return;
            }
            if (service == null) {
                edit.removeService(name.vni(), before.name());
            } else if (!before.vips().equals(service.vips())) {
                edit.putService(withoutVips(before));
            }
        });
        services.values().forEach(service -> {
            if (service != null) {
                edit.putService(service);
            }
        });
    }

    private static Service withoutVips(Service service) {
        return new Service(
                service.network(),
                service.name(),
                service.mode(),
                List.of(),
                service.ports(),
                service.strategy(),
                service.prefersLocal(),
                service.timeouts(),
                service.backends());
    }

    /**
     * Warns about endpoints that share a name. Backends of one service are exempt, because they share one when all
     * nodes use the same configuration file.
     */
    private void sayIfShared(NameInNetwork name) {
        List<String> places = endpoints.strangersCalled(name);
        if (!places.isEmpty() && said.isNew(name + " " + places)) {
            LOG.warn(
                    "node {}: VNI {} has several endpoints called {}: {}; the name resolves to all of them: give each a unique name, or make them backends of one service",
                    self,
                    name.vni(),
                    name.folded(),
                    String.join(", ", places));
        }
    }

    private static void putEndpoints(
            Map<NameInNetwork, @Nullable NamedEndpoint> named, ServiceTable now, ServiceDirectory.Edit edit) {
        named.forEach((name, endpoint) -> {
            NamedEndpoint before = now.endpoint(name.vni().value(), name.folded());
            if (before != null) {
                edit.removeEndpoint(name.vni(), before.name());
            }
            if (endpoint != null) {
                edit.putEndpoint(endpoint);
            }
        });
    }

    private @Nullable Service service(NameInNetwork name, GossipedPeers.Addresses network) {
        ServiceRecord record = definitions.service(name);
        if (record == null || !record.vips().stream().allMatch(network::admits)) {
            return null;
        }
        ServiceSpec spec = record.spec();
        return new Service(
                name.vni(),
                spec.name(),
                spec.mode(),
                spec.vips(),
                spec.ports(),
                spec.strategy(),
                spec.prefersLocal(),
                spec.timeouts(),
                endpoints.backendsOf(name, network));
    }
}
