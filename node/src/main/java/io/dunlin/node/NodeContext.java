package io.dunlin.node;

import io.dunlin.lb.FlowTable;
import io.dunlin.node.addresses.AddressAuthority;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Refusals;
import io.dunlin.node.gateway.NodeGateway;
import io.dunlin.node.host.HostSockets;
import io.dunlin.node.names.NodeNames;
import io.dunlin.node.path.OutsideClients;
import io.dunlin.node.path.ServiceFlows;
import io.dunlin.node.peers.ClusterMember;
import io.dunlin.node.peers.GossipedPeers;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.probes.PathProber;
import io.dunlin.node.services.KnownServices;
import io.dunlin.node.workers.DataPaths;
import io.dunlin.node.workers.Devices;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that its networks, endpoints and services share, the lock that guards them, and {@link #change}: whatever changes them does it there.
 *
 * <p>The parts are built in the order in which they need each other; {@link Endings} has the order in which they end.
 */
final class NodeContext {
    /** Between two looks, in milliseconds: what gossip holds a member for changes without a change of the node. */
    private static final long LONGEST_WAIT = 100;

    private final Object lock = new Object();
    private final NodeConfig config;
    private final IpAddress dataPath;
    private final IpAddress reachedAt;
    private final int underlayMtu;
    private final Platform platform;
    private final LongSupplier nanoClock;
    private final LongSupplier wallClock;
    private final SecureRandom entropy;
    private final ErrorLog errors;

    private final KnownServices services;
    private final GossipedPeers peers;
    private final NodeNames names;
    private final NodeGateway gateway;
    private final BufferBudget bufferBudget;
    private final PathProber prober;
    private final DataPaths dataPaths;
    private final Devices devices;

    private final OutsideClients clients;

    /** Null without a cluster. Written once, before the node has a network. */
    private volatile @Nullable ClusterMember member;

    /** Written once, before the node has a network. */
    private volatile @Nullable AddressAuthority addresses;

    /** Published with release, read with acquire once per batch. Written under the lock. */
    private final AtomicReference<ForwardingTable> table = new AtomicReference<>(ForwardingTable.empty());

    // under the lock
    private final List<Consumer<ForwardingTable.Edit>> unpublished = new ArrayList<>();
    private int changes;
    private @Nullable HostSockets hostSockets;

    /**
     * Starts the data path and what it answers by. If that fails, {@code endings} has what was started.
     *
     * @param gatewayRules with all ports that are closed
     * @param entropy that nobody can foretell: names that are asked upstream are protected by it
     * @param whenServicesChange runs under the lock when services, or who is behind them, may be others; it may change them once more
     */
    NodeContext(
            NodeConfig config,
            IpAddress dataPath,
            IpAddress reachedAt,
            GatewayRules gatewayRules,
            BufferBudget bufferBudget,
            int underlayMtu,
            Platform platform,
            LongSupplier nanoClock,
            LongSupplier wallClock,
            SecureRandom entropy,
            Runnable whenServicesChange,
            Endings endings)
            throws IOException {
        this.config = config;
        this.dataPath = dataPath;
        this.reachedAt = reachedAt;
        this.underlayMtu = underlayMtu;
        this.platform = platform;
        this.nanoClock = nanoClock;
        this.wallClock = wallClock;
        this.entropy = entropy;
        this.bufferBudget = bufferBudget;
        this.errors = new ErrorLog(config.name(), nanoClock);
        var refusals = new Refusals(config.name());
        this.services =
                new KnownServices(config.name(), nanoClock, refusals, errors, this::sweepFlows, whenServicesChange);
        this.peers = new GossipedPeers(config.name(), dataPath, reachedAt, config.port(), refusals, services);
        this.names = new NodeNames(config, services.directory()::getAcquire, entropy, nanoClock, errors);
        endings.add(Endings.Part.NAMES, names::close);
        var flows = new FlowTable(config.maxFlows(), entropy);
        this.clients = new OutsideClients(entropy.nextLong());
        var shared = new ServiceFlows(flows, services.table(), services.served(), clients);
        this.prober = new PathProber(config.name(), dataPath, config.port(), entropy, nanoClock, wallClock, errors);
        endings.add(Endings.Part.PROBES, prober::stop);
        this.dataPaths =
                DataPaths.start(config, dataPath, reachedAt, platform, table, shared, names, prober, nanoClock, errors);
        endings.add(Endings.Part.WORKERS, dataPaths::close);
        this.devices = new Devices(platform, dataPaths.all(), config.offloads());
        this.gateway = new NodeGateway(gatewayRules, platform::ping, nanoClock, entropy);
        endings.add(Endings.Part.HOST_SOCKETS, this::closeHostSockets);
    }

    /** A change of the node, made under its lock. */
    interface Change<T extends @Nullable Object, E extends Exception> {
        T make() throws E;
    }

    /** A {@link Change} without a result. */
    interface Step<E extends Exception> {
        void make() throws E;
    }

    /**
     * Changes the node under its lock. When it is done, the data path gets the {@linkplain #route routes} that it changed in one new table, and services
     * follow, whose watchers may call the node. Changes inside a change are part of it.
     */
    <T extends @Nullable Object, E extends Exception> T change(Change<T, E> change) throws E {
        synchronized (lock) {
            changes++;
            try {
                return change.make();
            } finally {
                changes--;
                if (changes == 0) {
                    publishRoutes();
                    services.settle();
                    lock.notifyAll();
                }
            }
        }
    }

    /** The same without a result. */
    <E extends Exception> void change(Step<E> step) throws E {
        this.<@Nullable Void, E>change(() -> {
            step.make();
            return null;
        });
    }

    /**
     * Waits for something that a {@link #change} brings.
     *
     * @param look is asked under the lock now, and after each change
     * @return what it found; empty if there was nothing in time
     */
    <T> Optional<T> await(Supplier<Optional<T>> look, Duration timeout) throws InterruptedException {
        synchronized (lock) {
            if (changes > 0) {
                throw new IllegalStateException("a watcher of node \"" + name() + "\" cannot wait for its changes");
            }
            long end = nanoClock.getAsLong() + TimeUnit.NANOSECONDS.convert(timeout);
            while (true) {
                Optional<T> found = look.get();
                long left = end - nanoClock.getAsLong();
                if (found.isPresent() || left <= 0) {
                    return found;
                }
                lock.wait(Math.clamp(TimeUnit.NANOSECONDS.toMillis(left), 1, LONGEST_WAIT));
            }
        }
    }

    /** Changes routes: the data path sees it when the {@link #change} is done, or after {@link #publishRoutes}. Under the lock. */
    void route(Consumer<ForwardingTable.Edit> edit) {
        unpublished.add(edit);
    }

    /** Has the data path take its next batch by the routes as they are now. Under the lock. */
    void publishRoutes() {
        if (unpublished.isEmpty() && !peers.hasChanges()) {
            return;
        }
        table.setRelease(table.getPlain().with(edit -> {
            unpublished.forEach(each -> each.accept(edit));
            peers.writeRoutes(edit);
        }));
        unpublished.clear();
    }

    private void sweepFlows() {
        dataPaths.sweep();
    }

    void join(ClusterMember started) {
        member = started;
    }

    void addressesFrom(AddressAuthority authority) {
        addresses = authority;
    }

    Object lock() {
        return lock;
    }

    NodeConfig config() {
        return config;
    }

    String name() {
        return config.name();
    }

    /** The node's own address on the underlay. */
    IpAddress dataPath() {
        return dataPath;
    }

    /** The address by which other nodes know it: another one behind NAT. */
    IpAddress reachedAt() {
        return reachedAt;
    }

    int underlayMtu() {
        return underlayMtu;
    }

    Platform platform() {
        return platform;
    }

    /** Monotonic. */
    LongSupplier nanoClock() {
        return nanoClock;
    }

    /** Randomness that nobody can foretell. */
    SecureRandom entropy() {
        return entropy;
    }

    /** The time of people's clocks, in milliseconds since 1970. */
    LongSupplier wallClock() {
        return wallClock;
    }

    ErrorLog errors() {
        return errors;
    }

    PathProber prober() {
        return prober;
    }

    DataPaths dataPaths() {
        return dataPaths;
    }

    /** Under the lock. */
    Devices devices() {
        return devices;
    }

    /** Under the lock. */
    GossipedPeers peers() {
        return peers;
    }

    /** Under the lock. */
    KnownServices services() {
        return services;
    }

    /** Under the lock. */
    OutsideClients clients() {
        return clients;
    }

    /** Under the lock. */
    NodeNames names() {
        return names;
    }

    /** The memory that all of the node's TCP stacks share. */
    BufferBudget bufferBudget() {
        return bufferBudget;
    }

    /** Under the lock. */
    NodeGateway gateway() {
        return gateway;
    }

    /** What the node has on its host for workloads that reach the outside, and for clients that come from there. Their thread begins with the first call. */
    HostSockets hostSockets() throws IOException {
        synchronized (lock) {
            if (hostSockets == null) {
                hostSockets = HostSockets.start(config.name(), dataPaths::inside, nanoClock, errors);
            }
            return hostSockets;
        }
    }

    private void closeHostSockets() {
        HostSockets started;
        synchronized (lock) {
            started = hostSockets;
        }
        if (started != null) {
            started.close();
        }
    }

    /** Tells the network namespace that the node is in from others; empty where there are none. */
    String namespace() throws IOException {
        return dataPaths.inside(() ->
                platform.surroundings(new EndpointSpec.Place.OwnNamespace()).namespace());
    }

    /** Null without a cluster. */
    @Nullable
    ClusterMember member() {
        return member;
    }

    /** @throws IllegalStateException without a cluster: the node hears of no other */
    void requireCluster() {
        if (member == null) {
            throw new IllegalStateException(
                    "node \"" + name() + "\" does not gossip, and hears of no other: give it NodeConfig.join");
        }
    }

    /** Not under the lock where it waits. */
    AddressAuthority addresses() {
        return Objects.requireNonNull(addresses);
    }
}
