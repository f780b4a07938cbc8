package io.dunlin.node.state.services;

import io.dunlin.gossip.Row;
import io.dunlin.lb.Backend;
import io.dunlin.lb.NamedEndpoint;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.NetworkAddress;
import io.dunlin.node.state.peers.RowConsumer;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.ServiceDefinitions.Announcement;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The services, backends and endpoint names of a node's networks, combined from local state and gossip. Changes are
 * recorded individually. {@link #publishPending} publishes all recorded changes as one snapshot, and
 * {@link #publishAndNotify} also notifies the watchers. Because watchers may call back into the node,
 * {@code publishAndNotify} must be the last action under the lock. Guarded by the node's lock, except that any thread
 * may read the snapshots.
 *
 * <p>A modification that fails leaves the indexes in any state. Nothing is published from them then, until they have
 * {@linkplain #adopt adopted} the contents of a copy.
 */
public final class KnownServices implements RowConsumer, GossipedPeers.EndpointWatcher {
    /**
     * The sentinel gossip generation number for local and statically configured endpoints. It is lower than any real
     * generation number, so these endpoints precede the gossiped ones that announce no rank. A local endpoint that loses
     * by its real generation is removed before anything is published.
     */
    private static final long LOCAL_GENERATION = -1;

    private final String self;
    private final LongSupplier nanoClock;

    /**
     * The service table. Published with release semantics, and read with acquire semantics for each packet to a service
     * and each DNS query.
     */
    private final AtomicReference<ServiceTable> table;

    private final AtomicReference<ServiceDirectory> directory;

    private final ServedNetworks served = new ServedNetworks();
    private final Isolation isolation = new Isolation();
    private final ErrorLog errors;
    private final PendingRebuild rebuild;
    private final Runnable onPublished;
    private final Consumer<Set<Vni>> onChanged;
    private final ServiceWatches watches;
    private final RejectionLog refusals;
    private final PeerNames peerNames;
    private final NameHolders names;
    private final SuspectedEndpoints suspected;

    private final ServiceDefinitions definitions =
            new ServiceDefinitions(this::hasAssignableVips, this::claimsTo, this::derivableSubnets);
    private final AddressHolders holders = new AddressHolders(definitions);
    private final Map<Vni, GossipedPeers.Addresses> networks = new HashMap<>();
    private final Map<Vni, List<Cidr>> subnets = new HashMap<>();
    private boolean isInSwarm;
    private final GracePeriods grace = new GracePeriods();
    private final EndpointClaims endpoints = new EndpointClaims(holders, grace);
    private final RestartingBackends restarting = new RestartingBackends();
    private EndpointAliases endpointAliases = new EndpointAliases();
    private final List<GossipedPeers.EndpointWatcher> ownEndpointWatchers = new ArrayList<>();
    private final Set<NameInNetwork> changedServices = new LinkedHashSet<>();
    private final Set<NameInNetwork> changedEndpoints = new LinkedHashSet<>();
    private BiConsumer<Vni, Set<IpAddress>> onHandover = (_, _) -> {};
    private @Nullable Consumer<NameInNetwork> backendWatcher;

    // The local input of a rebuild. The maps are indexed by row key.
    private final Map<String, Claim> ownEndpoints = new HashMap<>();
    private final Map<String, ServiceRecord> ownServices = new HashMap<>();
    private Allocations allocations = Allocations.UNCHECKED;
    private Allocations publishedAllocations = Allocations.UNCHECKED;

    /**
     * Creates an empty service registry.
     *
     * @param onPublished runs after the data path's services or backends have changed; must return quickly
     * @param onChanged receives the networks whose services or backends may have changed; it may itself modify them
     */
    public KnownServices(
            String self,
            LongSupplier nanoClock,
            RejectionLog refusals,
            ErrorLog errors,
            PendingRebuild rebuild,
            Runnable onPublished,
            Consumer<Set<Vni>> onChanged) {
        this.refusals = refusals;
        this.errors = errors;
        this.rebuild = rebuild;
        this.onPublished = onPublished;
        this.onChanged = onChanged;
        this.watches = new ServiceWatches(errors);
        this.self = self;
        this.peerNames = new PeerNames(self);
        this.names = new NameHolders(
                self, endpoints, this::isInOpenNetwork, () -> !allocations.equals(Allocations.UNCHECKED));
        this.nanoClock = nanoClock;
        this.table = new AtomicReference<>(ServiceTable.empty(self));
        this.directory = new AtomicReference<>(ServiceDirectory.of(table.getPlain()));
        this.suspected = new SuspectedEndpoints(grace, endpoints, table, nanoClock, this::giveUp);
    }

    /** Returns a registry with only this node's networks, endpoints and services, which collects rows for {@link #adopt}. */
    public KnownServices localCopy() {
        var copy = new KnownServices(self, nanoClock, refusals.forReplay(), errors, rebuild, () -> {}, _ -> {});
        copy.networks.putAll(networks);
        ownServices.forEach(copy::announce);
        ownEndpoints.values().forEach(copy::attach);
        copy.setEndpointAliases(publishedAllocations); // This marks the published aliases that have since been revoked.
        copy.setEndpointAliases(allocations);
        return copy;
    }

    /** Takes over the contents of a {@link #localCopy}, and marks all of them, and all that is published, as changed. */
    public void adopt(KnownServices copy) {
        definitions.adopt(copy.definitions);
        endpoints.adopt(copy.endpoints);
        grace.adopt(copy.grace);
        holders.adopt(copy.holders);
        isolation.adoptIngresses(copy.isolation);
        peerNames.adopt(copy.peerNames);
        endpointAliases = copy.endpointAliases;

        changedServices.addAll(copy.changedServices);
        changedEndpoints.addAll(copy.changedEndpoints);
        table.getPlain().forEachService(each -> changedServices.add(NameInNetwork.of(each.network(), each.name())));
        table.getPlain().forEachEndpoint(each -> changedEndpoints.add(NameInNetwork.of(each.network(), each.name())));
        changedEndpoints.forEach(names::update);
        names.updateContested();
        // The failure may have kept these two from running for the last publication.
        onPublished.run();
        onChanged.accept(Set.copyOf(networks.keySet()));
    }

    /**
     * Returns the service table that the data path uses for load balancing. It is always at least as recent as the
     * {@linkplain #directory service directory}.
     */
    public AtomicReference<ServiceTable> table() {
        return table;
    }

    /**
     * Returns the service directory that the DNS server uses. It holds the same services as the service table, together
     * with their DNS names.
     */
    public AtomicReference<ServiceDirectory> directory() {
        return directory;
    }

    /**
     * Returns the set of networks that have services. The data path checks this set before it looks up a packet in the
     * service table.
     */
    public ServedNetworks served() {
        return served;
    }

    /** Returns the filter for isolated endpoints, which this registry tells about the ingress endpoints. */
    public Isolation isolation() {
        return isolation;
    }

    public ServiceDefinitions definitions() {
        return definitions;
    }

    public AddressHolders holders() {
        return holders;
    }

    public NameHolders names() {
        return names;
    }

    /** Sets the action for addresses that pass to another holder. It runs before any name leads to the new one. */
    public void onHandover(BiConsumer<Vni, Set<IpAddress>> action) {
        onHandover = action;
    }

    /** Sets who is told of each service whose backends' announcements may have changed. Null removes the watcher. */
    public void watchBackends(@Nullable Consumer<NameInNetwork> watcher) {
        backendWatcher = watcher;
    }

    EndpointClaims endpoints() {
        return endpoints;
    }

    GossipedPeers.@Nullable Addresses network(Vni vni) {
        return networks.get(vni);
    }

    /** Declares that a swarm's managers allocate all virtual IPs, so that none is taken for a derived one. */
    public void setInSwarm() {
        isInSwarm = true;
    }

    private List<Claim> claimsTo(Vni vni, IpAddress address) {
        return holders.claims(vni, address);
    }

    private List<Cidr> derivableSubnets(Vni vni) {
        return isInSwarm ? List.of() : subnets.getOrDefault(vni, List.of());
    }

    /** Another network may have the same VNI, but other subnets. */
    private boolean isInOpenNetwork(Claim claim) {
        GossipedPeers.Addresses network = networks.get(claim.endpoint().vni());
        return network != null && claim.endpoint().addresses().stream().anyMatch(network::admits);
    }

    private boolean hasAssignableVips(ServiceRecord record) {
        GossipedPeers.Addresses network = networks.get(record.vni());
        return network == null || record.vips().stream().allMatch(network::admits);
    }

    // Networks.

    /**
     * Registers a network that this node has attached to. The services and endpoints already known in that network are
     * published by the next {@link #publishAndNotify}.
     */
    public void opened(Vni vni, ZoneSpec zone, GossipedPeers.Addresses addresses) {
        rebuild.guard(() -> {
            networks.put(vni, addresses);
            subnets.put(vni, zone.subnets());
            publish(directory.getPlain().with(edit -> edit.putZone(vni, zone)));
            definitions.review(vni, changedServices);
            markAllChanged(vni);
            definitions.allIn(vni).forEach(announcement -> validate(announcement, addresses));
        });
    }

    /**
     * Unregisters a network that this node is leaving, and removes its services and DNS names. The network's watchers
     * are removed by the next {@link #publishAndNotify}.
     */
    public void closed(Vni vni) {
        rebuild.guard(() -> {
            networks.remove(vni);
            subnets.remove(vni);
            changedServices.addAll(definitions.namesIn(vni));
            markAllChanged(vni);
        });
        watches.closeNetwork(vni);
        publishPending();
        publish(directory.getPlain().with(edit -> edit.removeZone(vni)));
        served.remove(vni.value());
    }

    // Services.

    public ServiceWatches watches() {
        return watches;
    }

    /**
     * Returns the status of the named service in the data path's service table, or empty if there is no such service.
     * The name is case-insensitive.
     */
    public Optional<ServiceStatus> status(NameInNetwork name) {
        return status(name, backend -> endpoints.reportedState(name.vni(), backend));
    }

    /** Returns the status by which traffic is forwarded, in which the last resort is healthy if no other backend is. */
    public Optional<ServiceStatus> forwardingStatus(NameInNetwork name) {
        Map<Backend, Readiness> readiness = endpoints.isServed(name)
                ? Map.of()
                : table.getPlain().readiness(name.vni().value(), name.lowerCase());
        return status(
                name,
                each -> readiness.getOrDefault(each, Readiness.READY).isLastResort()
                        ? Backend.State.HEALTHY
                        : each.state());
    }

    private Optional<ServiceStatus> status(NameInNetwork name, Function<Backend, Backend.State> stateOf) {
        ServiceTable current = table.getPlain();
        Service service = current.service(name.vni().value(), name.lowerCase());
        ServiceRecord record = definitions.service(name);
        if (service == null || record == null) {
            return Optional.empty();
        }
        Map<Backend, Integer> flows = current.flows(name.vni().value(), service.name());
        List<ServiceStatus.BackendStatus> backends = service.backends().stream()
                .map(backend -> new ServiceStatus.BackendStatus(
                        backend.name(),
                        backend.node(),
                        backend.addresses(),
                        backend.weight(),
                        stateOf.apply(backend),
                        flows.getOrDefault(backend, 0)))
                .toList();
        return Optional.of(
                new ServiceStatus(record.spec(), record.creator(), definitions.announcersOf(name), backends));
    }

    /** Returns the status of all services of a network, sorted by name. */
    public List<ServiceStatus> all(Vni vni) {
        return definitions.namesIn(vni).stream()
                .map(this::status)
                .flatMap(Optional::stream)
                .sorted(Comparator.comparing(status -> status.spec().name()))
                .toList();
    }

    /** Replaces the aliases of a service in an open network, and publishes them immediately. */
    public void setAliases(Vni vni, String service, List<String> aliases) {
        publish(directory.getPlain().with(edit -> edit.putAliases(vni, service, aliases)));
    }

    /** Records a service that this node announces, or removes it if the record is null. */
    public void announce(String key, @Nullable ServiceRecord record) {
        rebuild.guard(() -> {
            ownServices.compute(key, (_, _) -> record);
            peerNames.setLocalService(key, record != null);
            definitions.put(self, key, record == null ? null : new Announcement(record, self, false), changedServices);
        });
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public void put(Row row) {
        ServiceRecord record = recordIn(row);
        if (record == null) {
            definitions.put(row.owner(), row.key(), null, changedServices);
            return;
        }
        var announcement = new Announcement(record, row.owner(), false);
        definitions.put(row.owner(), row.key(), announcement, changedServices);
        GossipedPeers.Addresses network = networks.get(record.vni());
        if (network != null) {
            validate(announcement, network);
        }
    }

    private @Nullable ServiceRecord recordIn(Row row) {
        ServiceRecord record = refusals.decode(row, "service", ServiceRecord::decode);
        if (record == null) {
            return null;
        }
        if (!record.key().equals(row.key())) {
            refusals.reject(
                    ClusterStats.Refusal.KEY,
                    row.owner(),
                    "the service row \"" + row.key() + "\" contains a record for \"" + record.key() + "\"");
            return null;
        }
        return record;
    }

    /**
     * Validates the virtual IPs of an announced service, and counts a rejection for each one that is not assignable in
     * the network. A service with such a virtual IP is ignored.
     */
    private void validate(Announcement announcement, GossipedPeers.Addresses network) {
        for (IpAddress vip : announcement.record().vips()) {
            if (!network.admits(vip)) {
                refusals.reject(
                        ClusterStats.Refusal.ADDRESS,
                        announcement.announcer(),
                        "its service \"" + announcement.record().key() + "\" has the virtual IP " + vip
                                + ", which is not assignable in VNI "
                                + announcement.record().vni());
            }
        }
    }

    @Override
    public void remove(Row row, boolean hasFailed) {
        Announcement before = definitions.announcement(row.owner(), row.key());
        Announcement held =
                hasFailed && before != null ? new Announcement(before.record(), before.announcer(), true) : null;
        definitions.put(row.owner(), row.key(), held, changedServices);
    }

    @Override
    public void discardRetained(String table, String owner) {
        for (Announcement announcement : definitions.allOf(owner)) {
            if (announcement.isHeld()) {
                definitions.put(owner, announcement.record().key(), null, changedServices);
            }
        }
    }

    // Endpoints.

    /** Registers a watcher for local and statically configured endpoints, and for changes of their records. */
    public void watchOwnEndpoints(GossipedPeers.EndpointWatcher watcher) {
        ownEndpointWatchers.add(watcher);
    }

    /** Replaces the aliases of endpoints with those that the managers have granted. */
    public void setEndpointAliases(Allocations latest) {
        rebuild.guard(() -> {
            allocations = latest;
            endpointAliases.update(latest);
        });
    }

    /** Adds a local or statically configured endpoint, or replaces its record. */
    public void attached(String owner, String name, EndpointRecord endpoint) {
        rebuild.guard(() -> attach(ownClaim(owner, name, endpoint)));
    }

    private void attach(Claim claim) {
        Claim before = ownEndpoints.put(claim.key(), claim);
        if (before != null) {
            leave(before);
        }
        peerNames.setLocalEndpoint(claim.endpoint().vni(), RowKey.name(claim.key()), true);
        entered(claim);
        ownEndpointWatchers.forEach(watcher -> watcher.entered(claim));
    }

    public void detached(String owner, String name, EndpointRecord endpoint) {
        rebuild.guard(() -> {
            Claim claim = ownClaim(owner, name, endpoint);
            ownEndpoints.remove(claim.key());
            peerNames.setLocalEndpoint(endpoint.vni(), name, false);
            leave(claim);
        });
    }

    private void leave(Claim own) {
        left(own);
        ownEndpointWatchers.forEach(watcher -> watcher.left(own));
    }

    private static Claim ownClaim(String owner, String name, EndpointRecord endpoint) {
        return new Claim(false, LOCAL_GENERATION, owner, RowKey.of(endpoint.vni(), name), endpoint);
    }

    /** Returns a view of the local and statically configured endpoints of all networks. */
    public Collection<Claim> ownEndpoints() {
        return ownEndpoints.values();
    }

    @Override
    public void entered(Claim claim) {
        setIngress(claim, true);
        holders.update(claim, true);
        definitions.touchRivals(claim.endpoint(), changedServices);
        endpoints.add(claim, nanoClock.getAsLong(), changedServices);
        restarting.onClaimed(claim, changedServices);
        markChanged(EndpointClaims.nameOf(claim));
    }

    @Override
    public void left(Claim claim) {
        setIngress(claim, false);
        holders.update(claim, false);
        definitions.touchRivals(claim.endpoint(), changedServices);
        endpoints.leave(claim, changedServices);
        markChanged(EndpointClaims.nameOf(claim));
    }

    @Override
    public void superseded(Claim claim) {
        if (claim.endpoint().hasUserSpaceTcp()) {
            return;
        }
        long until = nanoClock.getAsLong() + ServiceRole.RESTART_TIME.toNanos();
        for (NameInNetwork service : EndpointClaims.servicesOf(claim)) {
            Backend inUse = table.getPlain()
                    .inUse(service.vni().value(), service.lowerCase(), claim.owner(), RowKey.name(claim.key()));
            if (inUse != null) {
                restarting.add(service, inUse, until);
            }
        }
    }

    @Override
    public void nodeLeft(String node) {
        restarting.onLeft(node, changedServices);
    }

    /** Returns whether backends wait for their restarted nodes, so that {@link #expire} must be called. */
    public boolean awaitsRestarts() {
        return !restarting.isEmpty();
    }

    /**
     * Gives up the endpoints and backends whose time is over, and returns the time until the next check, if one is needed.
     *
     * @param mayBeAlive selects the nodes that show a sign of life outside the load balancer
     */
    public Optional<Duration> expire(Predicate<String> mayBeAlive) {
        rebuild.guard(() -> restarting.expire(nanoClock.getAsLong(), changedServices));
        return suspected
                .check(mayBeAlive)
                .or(() -> Optional.of(GracePeriods.CHECK_INTERVAL).filter(_ -> awaitsRestarts()));
    }

    private void setIngress(Claim claim, boolean isPresent) {
        if (!claim.isRetained() && claim.isIngress()) {
            EndpointRecord endpoint = claim.endpoint();
            isolation.setIngress(endpoint.vni(), endpoint.addresses(), claim.owner() + "/" + claim.key(), isPresent);
        }
    }

    /** Returns the endpoints of failed nodes that have not been given up. */
    public SuspectedEndpoints suspected() {
        return suspected;
    }

    private void giveUp(Claim claim) {
        rebuild.guard(() -> {
            grace.giveUp(claim);
            markChanged(claim);
        });
    }

    // Publishing.

    /**
     * Publishes the pending changes and notifies the watchers. Must be the last action under the node's lock, because
     * watchers may call back into the node.
     */
    public void publishAndNotify() {
        publishPending();
        watches.notifyWatchers(this::status);
    }

    /** Publishes the pending changes atomically. Watchers are notified by the next {@link #publishAndNotify}. */
    public void publishPending() {
        rebuild.guard(() -> {
            boolean isTouched = true;
            while (isTouched && !rebuild.isStale()) {
                settleHolders();
                var touched = new HashSet<Vni>();
                changedServices.forEach(name -> touched.add(name.vni()));
                isTouched = !touched.isEmpty();
                publishChanges();
                if (isTouched) {
                    onChanged.accept(touched);
                }
            }
        });
    }

    /** Reports the addresses that the pending changes give to another holder, and marks the names that this affects. */
    public void settleHolders() {
        changedServices.forEach(holders::update);
        var handedOver = new HashMap<Vni, Set<IpAddress>>();
        for (NetworkAddress each : holders.settle()) {
            holders.claims(each.vni(), each.address()).forEach(this::markChanged);
            if (networks.containsKey(each.vni())) {
                handedOver.computeIfAbsent(each.vni(), _ -> new HashSet<>()).add(each.address());
            }
        }
        names.settle();
        handedOver.forEach(onHandover);
        holders.clearHandovers();
    }

    /** Marks the endpoints of a network, and their services, which need not be defined. */
    private void markAllChanged(Vni vni) {
        for (NameInNetwork name : endpoints.namesIn(vni)) {
            markChanged(name);
            endpoints.claimsOf(name).forEach(this::markChanged);
        }
    }

    private void markChanged(NameInNetwork endpoint) {
        changedEndpoints.add(endpoint);
        names.update(endpoint);
    }

    private void markChanged(Claim claim) {
        changedEndpoints.add(EndpointClaims.nameOf(claim));
        changedServices.addAll(EndpointClaims.servicesOf(claim));
    }

    private void publishChanges() {
        var changes = new DirectoryChanges(table.getPlain());
        for (NameInNetwork name : changedServices) {
            GossipedPeers.Addresses network = networks.get(name.vni());
            var reported = new HashMap<Backend, Readiness>();
            Service service = network == null ? null : service(name, network, reported);
            changes.setService(name, service, reported);
            peerNames.setService(name, service != null);
        }
        for (NameInNetwork name : changedEndpoints) {
            GossipedPeers.Addresses network = networks.get(name.vni());
            NamedEndpoint endpoint = network == null ? null : endpoints.named(name, network, names::hasName);
            changes.setEndpoint(name, endpoint);
            peerNames.setEndpoint(name, endpoint != null);
            endpointAliases.onChanged(name);
        }
        changes.setQualifiedOnly(peerNames.takeChanges());
        changes.setEndpointAliases(endpointAliases.takeChanges(changes::addressesOf, endpoints::isLive));
        if (backendWatcher != null) {
            changedServices.forEach(backendWatcher);
        }
        changedServices.clear();
        changedEndpoints.clear();
        endpoints.expireDrainDeadlines();
        Set<NameInNetwork> services = changes.services();
        services.forEach(name -> served.add(name.vni().value()));
        watches.changed(services);
        if (!changes.isEmpty()) {
            publish(directory.getPlain().with(changes::applyTo));
        }
        publishedAllocations = allocations;
        if (!services.isEmpty()) {
            onPublished.run();
        }
    }

    /**
     * Publishes the service table before the service directory, so that DNS never returns a virtual IP that the data
     * path does not load-balance yet.
     */
    private void publish(ServiceDirectory after) {
        table.setRelease(after.table());
        directory.setRelease(after);
    }

    private @Nullable Service service(
            NameInNetwork name, GossipedPeers.Addresses network, Map<Backend, Readiness> readiness) {
        ServiceRecord record = definitions.service(name);
        if (record == null) {
            return null;
        }
        ServiceSpec spec = record.spec();
        List<Backend> backends = endpoints.backendsOf(name, network, readiness);
        restarting.merge(name, backends, readiness);
        return new Service(
                name.vni(),
                spec.name(),
                spec.mode(),
                spec.vips(),
                spec.ports(),
                spec.strategy(),
                spec.prefersLocal(),
                spec.timeouts(),
                backends);
    }
}
