package io.dunlin.node;

import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.node.addresses.AddressAuthority;
import io.dunlin.node.keys.ClusterKeys;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.mesh.MeshWarmUp;
import io.dunlin.node.peers.ClusterMember;
import io.dunlin.node.peers.RowKeeper;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.records.ServiceRecord;
import io.dunlin.node.services.HealthChecks;
import io.dunlin.node.workers.WarmUp;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node of overlay networks, to embed:
 *
 * <pre>{@code
 * try (var node = OverlayNode.start(NodeConfig.named("node-01").dataPath("192.168.39.1"))) {
 *     var net = node.network(NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24"));
 *     net.remote(RemoteSpec.named("web.2").address("10.0.0.3").vtep("192.168.39.2"));
 *     net.attach(EndpointSpec.named("web.1").address("10.0.0.2").namespace("/run/netns/web1"));
 * }
 * }</pre>
 *
 * <p>One or several worker threads run {@code OutboundPath} and {@code InboundPath}; everything else runs on the caller's thread. All methods may
 * be called from any thread. Several nodes live in one JVM side by side, each with a data-path address or port of its own. {@link #close}
 * ends all it started, in reverse order.
 */
public final class OverlayNode implements AutoCloseable {
    private static final int LARGEST_PACKET = 65_535;

    /** Packets after which traffic warms the data path up by itself: more than neighbours' questions and the like. */
    private static final int BUSY_PACKETS = 1000;

    /** Keys need it, and whatever nobody is to guess. */
    private static final Supplier<SecureRandom> ENTROPY = SecureRandom::new;

    private final NodeContext context;
    private final Endings endings = new Endings();
    private final HealthChecks health;
    private final NodeHealth report = new NodeHealth();

    /** Under the lock. */
    private final NodeNetworks networks;

    private final NodeCluster cluster;

    private volatile boolean closed; // written under the lock

    /**
     * Starts a node.
     *
     * @throws IllegalArgumentException if the configuration has no data-path address
     * @throws IOException if the address is not this host's, the port is in use, or the operating system refuses otherwise
     */
    public static OverlayNode start(NodeConfig config) throws IOException {
        return start(config, NodeOptions.DEFAULT);
    }

    /**
     * The same with more than a {@link NodeConfig} can say.
     *
     * @throws IllegalArgumentException if the configuration has no data-path address, or one that does not go with the options
     * @throws IOException if the address is not this host's, the port is in use, or the operating system refuses otherwise
     */
    public static OverlayNode start(NodeConfig config, NodeOptions options) throws IOException {
        return start(config, options, null, Platform.choose(config), System::nanoTime);
    }

    /**
     * The same for a node that belongs to a swarm. Only {@code io.dunlin.swarm} has what this takes: begin there.
     *
     * @throws IllegalArgumentException as {@link #start(NodeConfig, NodeOptions)}
     */
    @SuppressWarnings("exports")
    public static OverlayNode start(NodeConfig config, NodeOptions options, Managers managers) throws IOException {
        return start(config, options, managers, Platform.choose(config), System::nanoTime);
    }

    /** The same on a given platform, for nodes in memory. */
    @SuppressWarnings("exports")
    public static OverlayNode start(NodeConfig config, NodeOptions options, Managers managers, Platform platform)
            throws IOException {
        return start(config, options, managers, platform, System::nanoTime);
    }

    /** The same on a given platform, with a given clock: for tests. */
    static OverlayNode start(NodeConfig config, Platform platform, LongSupplier nanoClock) throws IOException {
        return start(config, NodeOptions.DEFAULT, null, platform, nanoClock);
    }

    private static OverlayNode start(
            NodeConfig config,
            NodeOptions options,
            @Nullable Managers managers,
            Platform platform,
            LongSupplier nanoClock)
            throws IOException {
        IpAddress dataPath = config.dataPath();
        IpAddress reachedAt = options.reachedAt(config);
        if (dataPath == null || reachedAt == null) {
            throw new IllegalArgumentException(
                    "node \"" + config.name() + "\" has no data-path address: give the one other nodes reach it by");
        }
        int mtu = config.underlayMtu() != 0
                ? config.underlayMtu()
                : Math.min(platform.underlayMtu(dataPath), LARGEST_PACKET); // a loopback interface says 65,536
        return new OverlayNode(config, dataPath, reachedAt, options, mtu, managers, platform, nanoClock);
    }

    private OverlayNode(
            NodeConfig config,
            IpAddress dataPath,
            IpAddress reachedAt,
            NodeOptions options,
            int underlayMtu,
            @Nullable Managers managers,
            Platform platform,
            LongSupplier nanoClock)
            throws IOException {
        try {
            this.context = new NodeContext(
                    config,
                    dataPath,
                    reachedAt,
                    options.gatewayOf(config),
                    options.newBufferBudget(),
                    underlayMtu,
                    platform,
                    nanoClock,
                    System::currentTimeMillis,
                    ENTROPY.get(),
                    this::reviseHealth,
                    endings);
            this.networks = new NodeNetworks(context, new NodeSockets(context, options.drainTimeout()));
            this.health = new HealthChecks(
                    context.lock(), HealthChecks.time(config.name()), HealthChecks.questions(), context.errors());
            endings.add(Endings.Part.HEALTH, health::stop);
            this.cluster = new NodeCluster(context, endings, managers, ENTROPY.get(), this::derive);
            report.include(new NodeProblems(
                    this,
                    context.errors(),
                    context.bufferBudget(),
                    managers == null ? _ -> false : managers::isRemoved,
                    System::currentTimeMillis));
            cluster.start(this::learn);
        } catch (IOException | RuntimeException e) {
            endings.run();
            throw e;
        }
    }

    /**
     * Exercises the data path on the calling thread until the JVM has compiled it, so that traffic need not: otherwise its first seconds
     * pass at a fraction of the speed. Takes four to six seconds of CPU time, the compiler's included, and ends early when the node has
     * traffic or is closed. Packets pass meanwhile. Of use once in a JVM, to nodes on Linux.
     *
     * @return whether it did all it was to do
     */
    public boolean warmUp() throws IOException {
        Platform.Loop loop = context.platform().openLoop(dataPath(), config().offloads());
        if (loop == null) {
            return false;
        }
        try (var warmUp = new WarmUp(loop)) {
            AeadEngine engine;
            synchronized (context.lock()) {
                engine = networks.encryption().engineInUse();
            }
            return warmUp.run(this::isBusy, engine);
        }
    }

    /**
     * The same for what clients of {@linkplain NetworkPorts published ports} go through. Takes some two seconds of CPU time.
     *
     * @return whether it did all it was to do
     */
    public boolean warmUpPorts() throws IOException {
        return context.dataPaths().inside(() -> {
            try (var warmUp = new MeshWarmUp(context.nanoClock(), context.entropy(), context.errors())) {
                return warmUp.run(this::isBusy);
            }
        });
    }

    private boolean isBusy() {
        return closed || context.dataPaths().received() > BUSY_PACKETS;
    }

    public NodeConfig config() {
        return context.config();
    }

    public String name() {
        return context.name();
    }

    /** The node's own address on the underlay. */
    public IpAddress dataPath() {
        return context.dataPath();
    }

    /** The largest IP packet of the underlay, in bytes. */
    public int underlayMtu() {
        return context.underlayMtu();
    }

    /** Which kind of socket carries the data path, what the kernel lacks for it, and why it is not a better one, for people. */
    public String socketKind() {
        return context.dataPaths().socketKind();
    }

    /**
     * Makes the node part of a network: of the cluster's of that name, if there is one; else of a new one, whose VNI and subnet come from the pools
     * unless they are given. Waits for that up to some seconds, where the network lacks one or the other.
     *
     * @throws IllegalArgumentException if its MTU does not fit the underlay's, or it is encrypted and this machine does not have the engine that
     *     the node is to use
     * @throws IllegalStateException if the name or the VNI is taken, the cluster's network of that name is not what is asked for, the pools are
     *     exhausted, or the node is closed
     */
    public OverlayNetwork network(NetworkSpec spec) {
        return networks(List.of(spec)).getFirst();
    }

    /**
     * Makes the node part of several networks, in this order. That takes no longer than one. If one fails, the node takes part in none of them.
     *
     * @throws IllegalArgumentException as {@link #network}
     * @throws IllegalStateException as {@link #network}
     */
    public List<OverlayNetwork> networks(List<NetworkSpec> specs) {
        synchronized (context.lock()) {
            requireOpen();
            specs.forEach(networks::requireNew);
        }
        AddressAuthority authority = context.addresses();
        List<NetworkSpec> whole = authority.open(specs); // not under the lock: it may wait
        var made = new ArrayList<OverlayNetwork>();
        try {
            return context.change(() -> {
                requireOpen();
                for (NetworkSpec spec : whole) {
                    networks.requireNew(spec);
                    made.add(networks.add(spec));
                }
                return List.copyOf(made);
            });
        } catch (RuntimeException e) {
            made.reversed().forEach(OverlayNetwork::abandon);
            specs.forEach(spec -> authority.close(spec.name()));
            throw e;
        }
    }

    /**
     * Says by which security associations packets of encrypted networks are sealed and opened from now on: by these, and by those that the nodes
     * of an encrypted cluster agree on, which stand back where both are for one VTEP. When it returns, all workers do so, and hold no key of
     * others any more; the caller may wipe those. Without either, nothing of an encrypted network passes.
     *
     * @throws IllegalArgumentException if this machine does not have the engine that the node is to use
     * @throws IllegalStateException if the node is closed
     */
    public void associate(SecurityAssociations associations) throws IOException {
        synchronized (context.lock()) {
            requireOpen();
            networks.encryption().associate(associations);
        }
    }

    /** The same for those that follow from the cluster's keys; nothing once the node is closed, when those are wiped. */
    private void derive(SecurityAssociations associations) throws IOException {
        synchronized (context.lock()) {
            if (!closed) {
                networks.encryption().derive(associations);
            }
        }
    }

    /**
     * The security associations in use, <em>with their keys</em>, as lines of Wireshark's table of ESP: for a person who is to read the node's packets
     * along, and for nobody else. With keys that turn, those of one moment: ask before a turn and after it.
     *
     * @throws IllegalStateException if the node is closed
     */
    public List<String> revealAssociations() {
        synchronized (context.lock()) { // so that no key is wiped meanwhile
            requireOpen();
            return networks.encryption().reveal(dataPath());
        }
    }

    /**
     * Turns the keys of the cluster's encrypted networks as soon as may be, without waiting until it is due.
     *
     * @throws IllegalStateException if the node's keys are not those of a cluster that gossips encrypted
     */
    public void rotateKeys() {
        cluster.keys()
                .orElseThrow(
                        () -> new IllegalStateException(
                                "node \"" + name()
                                        + "\" has no keys that turn: they are those of a cluster that gossips encrypted (GossipConfig.encrypted)"))
                .rotate();
    }

    /** Where the keys of the cluster's encrypted networks stand; empty without a cluster that gossips encrypted. */
    public Optional<KeysStatus> keys() {
        return cluster.keys().map(ClusterKeys::status);
    }

    /**
     * What this node waits for before packets pass and names resolve between it and the nodes that are there: to hear of its cluster, and keys where a
     * network is encrypted. Endpoints can be attached meanwhile. Mostly empty a second after the start; a node that is alone waits for nobody.
     *
     * @return a short text for each thing, for people
     */
    public List<String> waitsFor() {
        return cluster.waitsFor(this::isEncrypting);
    }

    private boolean isEncrypting() {
        synchronized (context.lock()) {
            return networks.isEncrypting();
        }
    }

    /** The networks it is part of, in the order they were made. */
    public List<OverlayNetwork> networks() {
        synchronized (context.lock()) {
            return networks.all();
        }
    }

    /** Returns the node's health report. */
    public NodeHealth health() {
        return report;
    }

    /** Returns the memory that the node's TCP connections share: those of sockets, published ports and gateways. */
    public BufferBudget bufferBudget() {
        return context.bufferBudget();
    }

    /** What it has done so far. */
    public NodeStats stats() {
        return context.dataPaths().stats(context.errors());
    }

    /**
     * Writes down the next packets' ways through the stages. A trace that is under way ends.
     *
     * @param packets how many; 0 ends a trace
     * @param lines takes one line per packet, one at a time, on a worker's thread: it must be quick, and must not call the node
     */
    public void trace(int packets, Consumer<String> lines) throws IOException {
        if (packets < 0) {
            throw new IllegalArgumentException("trace of " + packets + " packets: allowed are 0 and more");
        }
        context.dataPaths().trace(packets, lines);
    }

    /**
     * Frees the addresses that a node had which will not be back, in the networks that this node owns.
     *
     * @return how many endpoints had them
     * @throws IllegalStateException if that node is there
     */
    public int reclaimAddresses(String node) {
        return context.addresses().reclaim(node);
    }

    /** How full the pools are, and which networks are known. */
    public PoolsStatus pools() {
        return context.addresses().status();
    }

    /** What the node knows through gossip; empty if it does not gossip. */
    public Optional<ClusterStats> cluster() {
        ClusterMember member = context.member();
        if (member == null) {
            return Optional.empty();
        }
        int members = member.members();
        synchronized (context.lock()) {
            return Optional.of(context.peers().stats(members));
        }
    }

    /** The other nodes, and waiting for them. */
    public NodePeers peers() {
        return new NodePeers(context);
    }

    private void reviseHealth() {
        networks.reviseHealth(health);
    }

    private void learn(List<ClusterMember.News> batch) {
        context.change(() -> {
            if (!closed) {
                batch.forEach(this::learn);
                networks.reviseServices();
                context.peers().tellNews();
            }
        });
    }

    private void learn(ClusterMember.News news) {
        switch (news) {
            case ClusterMember.News.Changed(var change) ->
                keeperOf(change.row().table()).apply(change);
            case ClusterMember.News.Forgot(var table, var owner) ->
                keeperOf(table).forgot(table, owner);
        }
    }

    private RowKeeper keeperOf(String table) {
        return table.equals(ServiceRecord.TABLE) ? context.services() : context.peers();
    }

    /** What its tests look into. */
    NodeContext context() {
        return context;
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("node \"" + name() + "\" is closed");
        }
    }

    /**
     * Waits until the peers have acknowledged the data of all closed {@linkplain Endpoint#socketFactory sockets}, for at most the {@linkplain NodeOptions#drainTimeout drain timeout}.
     * Open sockets are not affected. {@link #close} does this itself; call it before anything else that cuts the node off from its peers.
     */
    public void drainSockets() {
        networks.sockets().drain(endpoints());
    }

    private List<Endpoint> endpoints() {
        return networks().stream()
                .flatMap(network -> network.endpoints().stream())
                .toList();
    }

    /**
     * Drains the sockets of all endpoints as {@link Endpoint#close} does, with one timeout for all. Then stops networks, gossip and workers, in this order. Leaving a gossip cluster
     * takes up to a second. Idempotent.
     */
    @Override
    public void close() throws IOException {
        networks.sockets().shutDown(endpoints());
        cluster.stop();
        synchronized (context.lock()) {
            if (closed) {
                return;
            }
            closed = true;
            try {
                networks.close();
            } finally {
                endings.run();
            }
        }
    }
}
