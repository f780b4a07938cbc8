package io.dunlin.compatibility.fleet;

import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.SimulatedGossip;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.TableWatcher;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.Callers;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.PeerVteps;
import io.dunlin.node.state.peers.RowConsumer;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.GossipedPolicies;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node's real gossip, routes, services, names, identities and rules, connected as in a node, but without its threads,
 * sockets and keys. {@link CurrentJvm} adds the handling of addresses.
 */
abstract class SimulatedJvm implements GossipedPeers.Addresses {
    static final Vni VNI = new Vni(4096);
    static final AccessPolicy DB_POLICY = AccessPolicy.allowFrom("api");

    private static final int PORT = 4789;

    final String name;
    final String service;
    final Cidr subnet;
    final SimulatedHost host;
    final SimulatedGossip gossip;
    final PendingRebuild rebuild;
    final KnownServices services;
    final GossipedPeers peers;
    final GossipedPolicies policies;
    final Identities identities = new Identities();
    final AtomicReference<ForwardingTable> table = new AtomicReference<>(ForwardingTable.empty());

    /** The program's last answer for each name, which it may keep using for any time. */
    final Map<String, IpAddress> resolved = new HashMap<>();

    @Nullable
    EndpointRecord endpoint;

    @Nullable
    ServiceRecord definition;

    private final Queue<Runnable> updates = new ArrayDeque<>();

    record Settings(
            String name, String service, Cidr subnet, SimulatedHost host, RandomGenerator random, boolean isInSwarm) {}

    SimulatedJvm(Settings settings) {
        this.name = settings.name();
        this.service = settings.service();
        this.subnet = settings.subnet();
        this.host = settings.host();
        this.gossip = new SimulatedGossip(name, host, host, settings.random(), settings.isInSwarm());
        var rejections = new RejectionLog(name);
        var errors = new ErrorLog(name);
        this.rebuild = new PendingRebuild("routes and names", errors, host::nanoTime);
        this.services = new KnownServices(name, host::nanoTime, rejections, errors, rebuild, () -> {}, _ -> {});
        this.peers = new GossipedPeers(
                name, new PeerVteps(host.address, host.address, PORT, PORT, rejections), rejections, services);
        this.policies = new GossipedPolicies(
                name, VNI, (key, value) -> put(PolicyRecord.TABLE, key, Objects.requireNonNull(value)));
    }

    abstract Optional<List<IpAddress>> choose(String holder);

    abstract EndpointRecord record(long mac, List<IpAddress> addresses, ServiceRole role);

    abstract void resolveConflicts();

    abstract void publishRoutes();

    /** Returns whether the program's sockets would dial an address that it has resolved from the name. */
    abstract boolean mayDial(String target, IpAddress address);

    /** Runs {@code then} when the node may start. */
    void searchSeeds(Runnable then) {
        then.run();
    }

    /** Starts the node, which attaches its endpoint after a delay, whatever it has heard by then. */
    final void start(long delayNanos) {
        services.watchOwnEndpoints(identities);
        peers.opened(VNI, this);
        identities.opened(NetworkSpec.named("net").vni(VNI.value()), this, Callers.FACTORY);
        services.opened(VNI, ZoneSpec.named("net").subnets(List.of(subnet)), this);
        gossip.join(SimulatedHost.SEED_NAME);
        put(NodeRecord.TABLE, name, new NodeRecord(PORT, List.of(host.address), 1, null, null).encode());
        watch(NodeRecord.TABLE, peers);
        watch(EndpointRecord.TABLE, peers);
        watch(ServiceRecord.TABLE, services);
        Table rules = gossip.tables().table(PolicyRecord.TABLE);
        rules.watch(_ -> enqueue(() -> policies.learn(rules.rows(), _ -> true)));
        host.schedule(delayNanos, () -> {
            if (service.equals("db")) {
                policies.set(service, DB_POLICY, host.currentTimeMillis());
            }
            attach();
        });
    }

    private void attach() {
        if (endpoint == null) {
            choose(name).ifPresent(this::setAddresses);
        }
        if (definition == null) {
            Optional.ofNullable(services.definitions().oldest(NameInNetwork.of(VNI, service)))
                    .or(() -> choose(HolderNames.ofVips(service))
                            .map(vips -> new ServiceRecord(VNI, spec(vips), name, host.currentTimeMillis())))
                    .ifPresent(this::define);
        }
        if (endpoint == null || definition == null) {
            host.schedule(250_000_000, this::attach);
        }
        learn();
    }

    final ServiceSpec spec(List<IpAddress> vips) {
        return ServiceSpec.named(service).vip(vips.getFirst().toString());
    }

    final void setAddresses(List<IpAddress> addresses) {
        if (endpoint != null) {
            services.detached(name, name, endpoint);
            peers.released(VNI, endpoint.addresses());
        }
        EndpointRecord after = record(MacAddress.ofIdentity(name.hashCode()), addresses, ServiceRole.of(service, 1));
        endpoint = after;
        peers.taken(VNI, addresses);
        services.attached(name, name, after);
        put(EndpointRecord.TABLE, RowKey.of(VNI, name), after.encode());
    }

    final void define(ServiceRecord record) {
        definition = record;
        services.announce(record.key(), record);
        put(ServiceRecord.TABLE, record.key(), record.encode());
    }

    private void put(String tableName, String key, Bytes value) {
        var _ = gossip.tables().table(tableName).put(key, value);
    }

    private void watch(String tableName, RowConsumer consumer) {
        gossip.tables().table(tableName).watch(new TableWatcher() {
            @Override
            public void changed(RowChange change) {
                enqueue(() -> consumer.apply(change));
            }

            @Override
            public void forgot(String owner) {
                enqueue(() -> consumer.discardRetained(tableName, owner));
            }
        });
    }

    private void enqueue(Runnable update) {
        if (updates.isEmpty()) {
            host.execute(this::learn);
        }
        updates.add(update);
    }

    private void learn() {
        while (!updates.isEmpty()) {
            updates.remove().run();
        }
        ServiceRecord oldest = services.definitions().oldest(NameInNetwork.of(VNI, service));
        if (definition != null && oldest != null && oldest.isOlderThan(definition)) {
            define(oldest);
        }
        resolveConflicts();
        publishRoutes();
        services.publishAndNotify();
    }

    final Optional<IpAddress> resolve(String target) {
        return Optional.ofNullable(services.directory().get().zone(VNI.value()))
                .flatMap(zone -> zone.addressesOf(target))
                .flatMap(all -> all.stream().findFirst());
    }

    /** Returns whether this node sends to the address, and accepts from it, only as the other JVM's. */
    final boolean routes(IpAddress address, SimulatedJvm other) {
        return isTaken(address)
                ? other.equals(this)
                : other.endpoint != null
                        && new Route.Remote(other.host.address, other.endpoint.mac())
                                .equals(table.get().route(VNI.value(), address.high(), address.low()));
    }

    final Set<String> livePeers() {
        return peers.nodes().stream()
                .filter(node -> !node.hasFailed())
                .map(GossipedPeers.KnownNode::name)
                .collect(Collectors.toSet());
    }

    final Identity identityAt(IpAddress address) {
        return Objects.requireNonNull(identities.snapshot().get(VNI.value(), address.high(), address.low()));
    }

    @Override
    public final boolean admits(IpAddress address) {
        return subnet.contains(address)
                && !List.of(subnet.base(), subnet.address(1), subnet.last()).contains(address);
    }

    @Override
    public final boolean isTaken(IpAddress address) {
        return endpoint != null && endpoint.addresses().contains(address);
    }
}
