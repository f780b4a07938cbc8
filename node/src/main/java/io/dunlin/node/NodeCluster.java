package io.dunlin.node;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.gossip.routing.RoutingOptions;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipsec.rotation.PeerAuthenticator;
import io.dunlin.node.background.Agent;
import io.dunlin.node.managers.CheckedGossip;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.managers.PeerListener;
import io.dunlin.node.platform.PortSearch;
import io.dunlin.node.state.addresses.AddressCluster;
import io.dunlin.node.state.addresses.GossipedAddresses;
import io.dunlin.node.state.addresses.MemberAddresses;
import io.dunlin.node.state.keys.ClusterKeys;
import io.dunlin.node.state.keys.KeyWarmUp;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.LostPeers;
import io.dunlin.node.state.peers.NameProbe;
import io.dunlin.node.state.peers.OpenGossip;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.vxlan.threads.BlockingThreads;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops the cluster components of a node: gossip, address allocation, key rotation, data-path probes and
 * NAT traversal. Each runs on its own thread. Thread-safe.
 */
final class NodeCluster {
    private static final PrintableLog LOG = PrintableLog.of(NodeCluster.class);

    private final NodeContext context;
    private final ShutdownSequence shutdown;
    private final @Nullable Managers managers;
    private final SecureRandom entropy;
    private final NodeKeyAdapter.DataPathKeys dataPathKeys;
    private final NodeTraversal traversal;
    private final PortPolicy ports;
    private final Agent<List<ClusterMember.Update>> lostPeersThread;
    private final LostPeers lostPeers;
    private final PeerAuthenticator authenticator;
    private final PeerQueries queries;
    private final List<PeerListener> peerListeners = new CopyOnWriteArrayList<>();

    /** The address allocator. Assigned once during startup; the gossip thread may still see null. */
    private volatile @Nullable GossipedAddresses addresses;

    /**
     * The key rotation component. Null if gossip is not encrypted, because keys are distributed only over encrypted
     * gossip. Assigned once during startup; the gossip thread may still see null.
     */
    private volatile @Nullable ClusterKeys keys;

    /**
     * Creates the cluster components without starting them.
     *
     * @param managers the swarm's managers, or null if the nodes coordinate only through gossip
     * @param requireEncryption installs the security associations even if the node has no encrypted network
     */
    NodeCluster(
            NodeContext context,
            NodeNetworks networks,
            NodeOptions options,
            ShutdownSequence shutdown,
            @Nullable Managers managers,
            SecureRandom entropy,
            NodeKeyAdapter.DataPathKeys dataPathKeys,
            Runnable requireEncryption) {
        this.context = context;
        this.shutdown = shutdown;
        this.managers = managers;
        this.entropy = entropy;
        this.dataPathKeys = dataPathKeys;
        this.ports = options.ports();
        this.traversal = new NodeTraversal(context, options, managers, requireEncryption, this::wakeKeys);
        this.lostPeersThread = new Agent<>(
                "lost peers", Agent.thread("dunlin-lost-peers-" + context.name()), _ -> {}, () -> {}, context.errors());
        this.lostPeers = new LostPeers(
                context.name(),
                new NodeLostPeersAdapter(context, networks, traversal),
                context.nanoClock(),
                lostPeersThread::schedule);
        this.authenticator = managers == null ? PeerAuthenticator.NONE : managers.authenticator();
        this.queries = new PeerQueries(
                context.name(),
                this::sendReliably,
                authenticator,
                entropy,
                task -> BlockingThreads.builder()
                        .name("dunlin-query-" + context.name())
                        .start(task),
                context.errors());
    }

    /**
     * Starts the cluster components.
     *
     * @param onUpdates the callback that receives gossip updates from other nodes, on the gossip thread
     */
    void start(Consumer<List<ClusterMember.Update>> onUpdates) throws IOException {
        NodeConfig config = context.config();
        context.prober()
                .watch(
                        () -> context.platform().underlayMtu(context.dataPath()),
                        vtep -> context.platform().pathMtu(context.dataPath(), vtep),
                        context.underlayMtu());
        GossipConfig gossip = config.gossip();
        if (gossip == null) {
            startAddresses(config, AddressCluster.STANDALONE);
            return;
        }
        shutdown.add(ShutdownSequence.Component.KEY_WARM_UP, KeyWarmUp.start(config, entropy));
        shutdown.add(ShutdownSequence.Component.LOST_PEERS, lostPeersThread::stop);
        shutdown.add(ShutdownSequence.Component.PATHS, traversal::stop);
        RoutingOptions routing = traversal.start(gossip);
        NodeRecord self = traversal.record();
        GossipConfig withListenAddress = withListenAddress(gossip);
        ClusterMember member = ClusterMember.start(
                (complete, listener) -> startGossip(complete, listener, routing),
                withListenAddress,
                self,
                new NodeRecordSigner(authenticator),
                withAllocationCheck(onUpdates.andThen(this::reportNodeChanges)).andThen(lostPeers::learn),
                this::onMessage);
        shutdown.add(ShutdownSequence.Component.GOSSIP, member::close);
        context.join(member);
        traversal.onMemberStarted(member, self);
        OpenGossip.risk(member.config()).ifPresent(risk -> LOG.warn("node {}: {}", config.name(), risk));
        startAddresses(config, new MemberAddresses(member));
        if (member.isEncrypted()) {
            startKeys(config, member);
        }
        context.prober()
                .start(
                        new NodeProbeAdapter(context, member, traversal),
                        gossip.profile().probeInterval());
    }

    /** Starts gossip on the first port that the policy allows and that is not in use. */
    private Gossip startGossip(GossipConfig config, GossipListener listener, RoutingOptions routing)
            throws IOException {
        HostPort listen = config.listen();
        HostPort advertise = config.advertise();
        boolean isFixed = listen.port() == 0 || advertise != null && advertise.port() != 0;
        PortPolicy policy = isFixed ? PortPolicy.FIXED : ports;
        Gossip gossip = PortSearch.gossip(config.name(), policy, listen.port(), GossipConfig.DEFAULT_PORT)
                .bind(port ->
                        startOnce(config.listen(new HostPort(listen.host(), port).toString()), listener, routing));
        if (!gossip.config().listen().equals(listen)) {
            LOG.info(
                    "node {}: gossip on {} (a free port instead of {})",
                    config.name(),
                    gossip.config().listen(),
                    listen.port());
        }
        traversal.onGossipStarted(gossip);
        return gossip;
    }

    /** Starts gossip on the configured port. If that port belongs to a node with the same name, the search must end. */
    private Gossip startOnce(GossipConfig config, GossipListener listener, RoutingOptions routing) throws IOException {
        try {
            return context.platform().startGossip(config, listener, routing);
        } catch (BindException e) {
            if (NameProbe.isRunning(config, entropy)) {
                throw new IOException(
                        "a node named \"" + config.name() + "\" is already running on " + config.listen()
                                + ": stop it, or give this node another name",
                        e);
            }
            throw e;
        }
    }

    /**
     * Wraps the gossip update callback with an allocation check. In a swarm, only announcements that match the
     * managers' address allocations reach the callback.
     */
    private Consumer<List<ClusterMember.Update>> withAllocationCheck(Consumer<List<ClusterMember.Update>> onUpdates) {
        if (managers == null) {
            return onUpdates;
        }
        CheckedGossip withAllocationCheck = CheckedGossip.start(
                context.name(),
                managers,
                onUpdates,
                allocations -> context.change(() -> {
                    context.identities().setAllocations(context.name(), allocations, managers::allocations);
                    context.services().setEndpointAliases(allocations);
                }),
                this::reject,
                context.nanoClock(),
                context.errors());
        shutdown.add(ShutdownSequence.Component.ALLOCATION_CHECK, withAllocationCheck::stop);
        return withAllocationCheck::learn;
    }

    private void reject(String owner, String reason) {
        synchronized (context.lock()) {
            context.peers().rejectUnallocated(owner, reason);
        }
    }

    /**
     * Returns the effective gossip configuration. If gossip would listen on a wildcard address and has no advertised
     * address, it listens on the data-path address instead.
     */
    private GossipConfig withListenAddress(GossipConfig gossip) {
        HostPort listen = gossip.listen();
        InetAddress address = listen.address().getAddress(); // null for a host name
        boolean isWildcard = address != null && address.isAnyLocalAddress();
        return isWildcard && gossip.advertise() == null
                ? gossip.listen(new HostPort(context.dataPath().toString(), listen.port()).toString())
                : gossip;
    }

    private void startAddresses(NodeConfig config, AddressCluster others) throws IOException {
        if (managers != null) {
            shutdown.add(ShutdownSequence.Component.ADDRESSES, managers::stop);
            context.setAddressAuthority(managers.addresses(context.dataPath(), others, context.nanoClock()));
            return;
        }
        GossipedAddresses started = GossipedAddresses.start(
                config, context.dataPath(), others, context.nanoClock(), context.wallClock(), context.errors());
        shutdown.add(ShutdownSequence.Component.ADDRESSES, started::stop);
        context.setAddressAuthority(started);
        addresses = started;
    }

    private void startKeys(NodeConfig config, ClusterMember member) throws IOException {
        var started = new ClusterKeys(
                config.name(),
                config.keys(),
                new NodeKeyAdapter(context, member, managers, dataPathKeys, traversal::renewKey),
                context.nanoClock(),
                context.wallClock(),
                entropy,
                context.errors(),
                ClusterKeys.thread(config.name()));
        shutdown.add(ShutdownSequence.Component.KEY_ROTATION, started::stop);
        shutdown.add(ShutdownSequence.Component.KEYS, started::wipe);
        started.start();
        keys = started;
        if (managers != null) {
            managers.onKeyRotationRequested(started::rotate);
        }
    }

    /** Adds a listener, and returns an action that removes it. */
    Runnable watchPeers(PeerListener listener) {
        peerListeners.add(listener);
        return () -> peerListeners.remove(listener);
    }

    private void reportNodeChanges(List<ClusterMember.Update> batch) {
        for (ClusterMember.Update update : batch) {
            if (update instanceof ClusterMember.Update.Changed(var change)
                    && change.row().table().equals(NodeRecord.TABLE)) {
                wakeKeys();
                peerListeners.forEach(PeerListener::onPeersChanged);
                return;
            }
        }
    }

    private void wakeKeys() {
        ClusterKeys currentKeys = keys;
        if (currentKeys != null) {
            currentKeys.onNodesChanged();
        }
    }

    NodeTraversal traversal() {
        return traversal;
    }

    PeerQueries queries() {
        return queries;
    }

    private void sendReliably(String node, Bytes message) {
        ClusterMember member = context.member();
        if (member != null) {
            member.sendReliably(node, message);
        }
    }

    private void onMessage(Bytes message) {
        queries.onMessage(message);
        ClusterKeys currentKeys = keys;
        if (currentKeys != null) {
            currentKeys.onMessage(message);
        }
        GossipedAddresses allocator = addresses;
        if (allocator != null) {
            allocator.onMessage(message);
        }
    }

    /** Returns the key rotation component, or empty if gossip is not encrypted. */
    Optional<ClusterKeys> keys() {
        return Optional.ofNullable(keys);
    }

    /** Reports a node that has seeds, but has never joined its cluster. A swarm has its own check for this. */
    List<Problem> joinProblems() {
        ClusterMember member = context.member();
        List<String> errors = member == null || managers != null ? List.of() : member.seedErrors();
        return errors.isEmpty()
                ? List.of()
                : List.of(new Problem(
                        Problem.NODE, "this node", "it has joined none of its seeds: " + errors.getFirst()));
    }

    /** Implements {@link OverlayNode#waitsFor}. */
    List<String> waitsFor(BooleanSupplier isEncrypting) {
        var awaited = new ArrayList<String>();
        ClusterMember member = context.member();
        boolean mayHaveOthers = member != null && (member.isJoining() || member.members() > 1);
        if (mayHaveOthers && !context.addresses().knowsCluster()) {
            awaited.add("the state of the other nodes");
        }
        ClusterKeys currentKeys = keys;
        if (currentKeys != null && isEncrypting.getAsBoolean()) {
            currentKeys.missing().ifPresent(awaited::add);
        }
        return List.copyOf(awaited);
    }

    /**
     * Stops the background threads. They may be waiting for the node's lock, so the caller must not hold that lock.
     * Idempotent.
     */
    void stop() {
        context.prober().stop();
        lostPeersThread.stop();
        traversal.stop();
        ClusterKeys currentKeys = keys;
        if (currentKeys != null) {
            currentKeys.stop();
        }
        GossipedAddresses allocator = addresses;
        if (allocator != null) {
            allocator.stop();
        }
        if (managers != null) {
            managers.stop();
        }
    }
}
