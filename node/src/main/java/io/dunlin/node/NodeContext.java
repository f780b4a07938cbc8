package io.dunlin.node;

import io.dunlin.lb.FlowTable;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.diagnosis.explain.NodeView;
import io.dunlin.node.edge.dns.NodeDns;
import io.dunlin.node.edge.gateway.NodeGateway;
import io.dunlin.node.nat.probes.PathProber;
import io.dunlin.node.packet.capture.Captures;
import io.dunlin.node.packet.path.ExternalClients;
import io.dunlin.node.packet.path.ServiceFlows;
import io.dunlin.node.packet.path.StandIns;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.packet.workers.Devices;
import io.dunlin.node.packet.workers.HostLoops;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.platform.PortSearch;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.PeerVteps;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.node.state.services.PolicyStore;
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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the node-wide components that networks, endpoints and services share, and the lock that guards those
 * components. Every modification goes through {@link #change}.
 *
 * <p>The components are created in dependency order; {@link ShutdownSequence} defines the shutdown order.
 */
final class NodeContext {
    /**
     * The polling interval while waiting for a condition, in milliseconds. Polling is needed because a gossip member's
     * state can change without waking the threads that wait on the node's lock.
     */
    private static final long POLL_INTERVAL_MILLIS = 100;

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
    private final NodeDns names;
    private final NodeGateway gateway;
    private final BufferBudget bufferBudget;
    private final PathProber prober;
    private final DataPaths dataPaths;
    private final Devices devices;
    private final HostLoops hostLoops;

    private final ExternalClients clients;
    private final IsolatedEndpoints isolated;
    private final Guards guards;
    private final PolicyStore policyStore;
    private final NodeMulticast multicast;
    private final Identities identities = new Identities();
    private final StandIns standIns = new StandIns();

    /**
     * The local gossip member, or null if gossip is not configured. Assigned once, before the node is attached to any
     * network.
     */
    private volatile @Nullable ClusterMember member;

    /** The address allocator. Assigned once, before the node is attached to any network. */
    private volatile @Nullable AddressAuthority addresses;

    /** The node as diagnostics see it. Assigned once, before the node is attached to any network. */
    private volatile @Nullable NodeView view;

    /**
     * The forwarding table. Published with release semantics under the lock; workers read it with acquire semantics
     * once per batch.
     */
    private final AtomicReference<ForwardingTable> table = new AtomicReference<>(ForwardingTable.empty());

    // Guarded by the lock.
    private final List<Consumer<ForwardingTable.Edit>> pendingRouteEdits = new ArrayList<>();
    private int changeDepth;

    /** Opens at the next change, or is null if nobody waits. {@code Object.wait} would pin a carrier on Java 21. */
    private @Nullable CountDownLatch nextChange;

    /**
     * Starts the data path and the components that it depends on. Each started component is registered with
     * {@code shutdown}, so that the caller can stop it if construction fails.
     *
     * @param gatewayRules the egress rules, including all blocked ports
     * @param entropy a secure random source, which protects upstream DNS queries against spoofing
     * @param onServicesChanged a callback that runs under the lock when services or their backends may have changed; it
     *     may itself modify them
     */
    NodeContext(
            NodeConfig config,
            IpAddress dataPath,
            IpAddress reachedAt,
            PortPolicy ports,
            GatewayRules gatewayRules,
            BufferBudget bufferBudget,
            PolicyStore policyStore,
            int underlayMtu,
            Platform platform,
            LongSupplier nanoClock,
            LongSupplier wallClock,
            SecureRandom entropy,
            Runnable onServicesChanged,
            ShutdownSequence shutdown)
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
        this.policyStore = policyStore;
        this.errors = new ErrorLog(config.name(), nanoClock);
        var refusals = new RejectionLog(config.name());
        this.services =
                new KnownServices(config.name(), nanoClock, refusals, errors, this::sweepFlows, onServicesChanged);
        services.watchOwnEndpoints(identities);
        this.names = new NodeDns(config, services.directory()::getAcquire, entropy, nanoClock, errors);
        this.isolated = new IsolatedEndpoints(services.isolation(), names);
        shutdown.add(ShutdownSequence.Component.NAMES, names::close);
        var flows = new FlowTable(config.maxFlows(), entropy);
        this.clients = new ExternalClients(entropy.nextLong());
        this.guards = new Guards(identities::snapshot, entropy.nextLong());
        var shared =
                new ServiceFlows(flows, services.table(), services.served(), clients, services.isolation(), guards);
        this.prober = new PathProber(
                config.name(),
                dataPath,
                config.port(),
                () -> dataPaths().port(),
                standIns,
                entropy,
                nanoClock,
                wallClock,
                errors);
        shutdown.add(ShutdownSequence.Component.PROBES, prober::stop);
        PortPolicy policy = config.gossip() == null ? PortPolicy.FIXED : ports;
        var search = PortSearch.dataPath(config.name(), policy, config.port(), NodeConfig.VXLAN_PORT);
        this.dataPaths = DataPaths.start(
                config, dataPath, reachedAt, search, platform, table, standIns, shared, names, prober, nanoClock,
                errors);
        shutdown.add(ShutdownSequence.Component.WORKERS, dataPaths::close);
        var vteps = new PeerVteps(dataPath, reachedAt, config.port(), dataPaths.port(), refusals);
        this.peers = new GossipedPeers(config.name(), vteps, refusals, services);
        this.multicast = new NodeMulticast(this, config.name(), refusals);
        shutdown.add(ShutdownSequence.Component.GROUPS, multicast::stop);
        this.devices = new Devices(
                platform, dataPaths.all(), config.offloads(), new Captures(dataPaths.all(), nanoClock, wallClock));
        this.gateway = new NodeGateway(gatewayRules, this::isFreePortInUse, platform::ping, nanoClock, entropy);
        this.hostLoops = new HostLoops(config.name(), dataPaths, nanoClock, errors);
        shutdown.add(ShutdownSequence.Component.HOST_SOCKETS, hostLoops::close);
    }

    /** An operation that modifies the node's state while holding the node's lock. */
    interface Change<T extends @Nullable Object, E extends Exception> {
        T run() throws E;
    }

    /** A {@link Change} without a result. */
    interface Step<E extends Exception> {
        void run() throws E;
    }

    /**
     * Runs a modification under the node's lock. When the outermost modification completes, all {@linkplain #route
     * route changes} are published to the data path as one new forwarding table. Then the services are published and
     * their watchers are notified; watchers may call back into the node. A nested call becomes part of the enclosing
     * modification.
     */
    <T extends @Nullable Object, E extends Exception> T change(Change<T, E> change) throws E {
        synchronized (lock) {
            changeDepth++;
            try {
                return change.run();
            } finally {
                changeDepth--;
                if (changeDepth == 0) {
                    publishRoutes();
                    services.publishAndNotify();
                    if (nextChange != null) {
                        nextChange.countDown();
                        nextChange = null;
                    }
                }
            }
        }
    }

    /** Modifies the node under its lock, without returning a result. */
    <E extends Exception> void change(Step<E> step) throws E {
        this.<@Nullable Void, E>change(() -> {
            step.run();
            return null;
        });
    }

    /**
     * Waits until a condition becomes true as a result of a {@link #change}.
     *
     * @param condition evaluated under the lock, immediately and after each change
     * @return the first non-empty result of the condition, or empty if the timeout elapsed
     */
    <T> Optional<T> await(Supplier<Optional<T>> condition, Duration timeout) throws InterruptedException {
        long deadline = nanoClock.getAsLong() + TimeUnit.NANOSECONDS.convert(timeout);
        while (true) {
            CountDownLatch changed;
            long remainingNanos;
            synchronized (lock) {
                if (changeDepth > 0) {
                    throw new IllegalStateException("a watcher of node \"" + name()
                            + "\" must not block waiting for state changes on that node");
                }
                Optional<T> found = condition.get();
                remainingNanos = deadline - nanoClock.getAsLong();
                if (found.isPresent() || remainingNanos <= 0) {
                    return found;
                }
                if (nextChange == null) {
                    nextChange = new CountDownLatch(1);
                }
                changed = nextChange;
            }
            long millis = Math.clamp(TimeUnit.NANOSECONDS.toMillis(remainingNanos), 1, POLL_INTERVAL_MILLIS);
            var _ = changed.await(millis, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Queues a route update. It becomes visible to the data path when the enclosing {@link #change} completes, or when
     * {@link #publishRoutes} is called. The caller must hold the lock.
     */
    void route(Consumer<ForwardingTable.Edit> edit) {
        pendingRouteEdits.add(edit);
    }

    /**
     * Publishes the current routes, so that the data path uses them for its next batch. The caller must hold the lock.
     */
    void publishRoutes() {
        peers.vteps().publish(standIns::replace);
        identities.publish(peers); // before the routes, so that no packet arrives from an endpoint without identity
        if (pendingRouteEdits.isEmpty() && !peers.hasChanges()) {
            return;
        }
        table.setRelease(table.getPlain().with(edit -> {
            pendingRouteEdits.forEach(each -> each.accept(edit));
            peers.writeRoutes(edit);
        }));
        pendingRouteEdits.clear();
        dataPaths.onRoutesChanged();
    }

    /**
     * Returns whether this node or a peer listens on this free port, for gossip or for the data path. Like the configured
     * ports, it is closed to egress.
     */
    boolean isFreePortInUse(int port) {
        ClusterMember current = member;
        return PortSearch.isInFreeRange(port)
                && (port == dataPaths.port()
                        || standIns.hasPort(port)
                        || current != null && current.isMemberPort(port));
    }

    private void sweepFlows() {
        dataPaths.sweep();
    }

    void join(ClusterMember started) {
        member = started;
    }

    void setAddressAuthority(AddressAuthority authority) {
        addresses = authority;
    }

    void setView(NodeView assembled) {
        view = assembled;
    }

    NodeView view() {
        return Objects.requireNonNull(view);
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

    /** Returns the node's own address on the underlay. */
    IpAddress dataPath() {
        return dataPath;
    }

    /** Returns the address at which other nodes reach this node. Behind NAT, it differs from the data-path address. */
    IpAddress reachedAt() {
        return reachedAt;
    }

    int underlayMtu() {
        return underlayMtu;
    }

    Platform platform() {
        return platform;
    }

    /** Returns the monotonic clock, in nanoseconds. */
    LongSupplier nanoClock() {
        return nanoClock;
    }

    /** Returns the cryptographically secure random source. */
    SecureRandom entropy() {
        return entropy;
    }

    /** Returns the wall clock, in milliseconds since the epoch. */
    LongSupplier wallClock() {
        return wallClock;
    }

    ErrorLog errors() {
        return errors;
    }

    StandIns standIns() {
        return standIns;
    }

    PathProber prober() {
        return prober;
    }

    DataPaths dataPaths() {
        return dataPaths;
    }

    /** Returns the endpoint devices. The caller must hold the lock. */
    Devices devices() {
        return devices;
    }

    /** Returns the nodes and endpoints learned through gossip. The caller must hold the lock. */
    GossipedPeers peers() {
        return peers;
    }

    /** Returns the known services. The caller must hold the lock. */
    KnownServices services() {
        return services;
    }

    /**
     * Returns the registry of external clients, which connect from outside the overlay through published ports. The
     * caller must hold the lock.
     */
    ExternalClients clients() {
        return clients;
    }

    /** Returns the identities of all endpoints. The caller must hold the lock, except to read a snapshot. */
    Identities identities() {
        return identities;
    }

    /** Returns the local endpoints that have access rules. The caller must hold the lock, except to read counts. */
    Guards guards() {
        return guards;
    }

    PolicyStore policyStore() {
        return policyStore;
    }

    NodeMulticast multicast() {
        return multicast;
    }

    IsolatedEndpoints isolated() {
        return isolated;
    }

    /** Returns the DNS server. The caller must hold the lock. */
    NodeDns names() {
        return names;
    }

    /** Returns the memory budget that all of the node's TCP stacks share. */
    BufferBudget bufferBudget() {
        return bufferBudget;
    }

    /** Returns the egress gateway. The caller must hold the lock. */
    NodeGateway gateway() {
        return gateway;
    }

    /** Returns the event loops for the host sockets that carry egress and published-port traffic. */
    HostLoops hostLoops() {
        return hostLoops;
    }

    /** Returns an identifier of the node's network namespace, or an empty string on platforms without namespaces. */
    String namespace() throws IOException {
        return dataPaths.callInNamespace(() ->
                platform.namespaceInfo(new EndpointSpec.Place.OwnNamespace()).namespace());
    }

    /** Returns the local gossip member, or null if gossip is not configured. */
    @Nullable
    ClusterMember member() {
        return member;
    }

    /**
     * Checks that the node uses gossip.
     *
     * @throws IllegalStateException if gossip is not configured
     */
    void requireCluster() {
        if (member == null) {
            throw new IllegalStateException("node \"" + name()
                    + "\" does not use gossip, so it cannot discover other nodes: configure NodeConfig.join");
        }
    }

    /** Returns the address allocator. Its blocking methods must not be called under the lock. */
    AddressAuthority addresses() {
        return Objects.requireNonNull(addresses);
    }
}
