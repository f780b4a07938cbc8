package io.dunlin.overlay;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.lb.Backend;
import io.dunlin.lb.Strategy;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.Caller;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.Explanation;
import io.dunlin.node.MemoryCluster;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceMember;
import io.dunlin.node.background.NodeClosing;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.overlay.attach.Member;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.MemberValues;
import io.dunlin.overlay.input.SwarmArtifact;
import io.dunlin.overlay.ready.CallbackCheck;
import io.dunlin.overlay.settings.EndpointSettings;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.NetworkSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.overlay.settings.RuleMode;
import io.dunlin.overlay.settings.Secret;
import io.dunlin.overlay.settings.Wording;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A program's place on an encrypted overlay network: a name, an address, and sockets that reach other workloads by their
 * names. It runs a node in this JVM, and needs no privileges.
 *
 * <pre>{@code
 * try (var web = Overlay.named("web").keyFile(Path.of("cluster.key")).join("host1").start();
 *         var listener = web.serverSocketFactory().createServerSocket(80);
 *         var database = web.socketFactory().createSocket("db", 5432)) {
 *     Socket client = listener.accept();
 *     boolean isApi = web.caller(client).filter(caller -> caller.isService("api")).isPresent();
 * }
 * }</pre>
 *
 * <p>Its sockets and channels use only the overlay, even for the wildcard and loopback addresses. They take no port of the
 * host, and cannot reach any host's own address, so their traffic never leaves in clear text. The JDK's sockets are not
 * affected.
 *
 * <p>Thread-safe. Several instances can share a JVM. Close each before the JVM exits, so that it ends its connections
 * and leaves the cluster. Otherwise, the exit only waits until the written data has arrived.
 */
public final class Overlay implements Closeable {
    private final Member member;
    private final Member.Attached attached;
    private final SelectorProvider channels;
    private final HealthMonitor health;

    private Overlay(Member member, Member.Attached attached) {
        this.member = member;
        this.attached = attached;
        this.health = new HealthMonitor(attached, member.readiness());
        // A plain assignment would make the verifier load the subclass, before named() can report an old JVM.
        this.channels = SelectorProvider.class.cast(
                OverlaySelectorProvider.of(attached.endpoint().socketHost()));
    }

    /**
     * Begins the settings of a program.
     *
     * @param name the name under which others reach the program, which must be unique in the cluster
     */
    public static Builder named(String name) {
        return new Builder(MemberValues.hostName("endpoint", name));
    }

    /** Returns a factory for sockets that connect through the overlay. They also accept unresolved overlay names. */
    public SocketFactory socketFactory() {
        return endpoint().socketFactory();
    }

    /** Returns a factory for server sockets that listen on the overlay. */
    public ServerSocketFactory serverSocketFactory() {
        return endpoint().serverSocketFactory();
    }

    /**
     * Returns the provider of the overlay's TCP and UDP channels, and of the selectors that they need. Channels take only
     * {@linkplain #resolve resolved} addresses.
     */
    public SelectorProvider selectorProvider() {
        return channels;
    }

    /**
     * Resolves the name of an endpoint or a service, or parses an IP address. It neither blocks nor asks the host's DNS.
     *
     * @return at least one address
     * @throws UnknownHostException if no running workload has the name
     */
    public List<InetAddress> resolve(String name) throws UnknownHostException {
        return NameResolver.resolve(network(), endpoint(), Objects.requireNonNull(name, "name"));
    }

    /**
     * Finds out whether the program can reach a target such as {@code db:5432} or {@code dns:53/udp}, and if not, why.
     * Blocks for up to five seconds. See {@link Endpoint#explain}.
     */
    public Explanation explain(String target) throws InterruptedException {
        return endpoint().explain(target);
    }

    /**
     * Returns the members of a service in all states, sorted by name. They include this program, if it is one. To route
     * each call, keep the last list from {@link #watchMembers} instead, because this method takes a lock.
     *
     * @throws IllegalArgumentException if the name is invalid
     * @since 0.9.0
     */
    public List<ServiceMember> members(String service) {
        return network().services().members(service);
    }

    /**
     * Calls a listener with the current {@link #members} of a service, and then with each changed list, until the result or
     * this overlay is closed. Each listener has a thread of its own, and may block.
     *
     * @throws IllegalArgumentException if the name is invalid
     * @since 0.9.0
     */
    public Closeable watchMembers(String service, Consumer<List<ServiceMember>> listener) {
        return network().services().watchMembers(service, listener);
    }

    /**
     * Replaces what the program says about itself, as {@link Endpoint#setMetadata} describes.
     *
     * @throws IllegalArgumentException if an entry is invalid, or exceeds a limit
     * @throws IllegalStateException if the program has no {@linkplain Builder#service(String) service}, or this overlay is closed
     * @since 0.9.0
     */
    public void setMetadata(Map<String, String> metadata) {
        if (!member.hasService()) {
            throw new IllegalStateException(
                    "metadata describes a member of a service: add service(NAME) to the builder");
        }
        endpoint().setMetadata(metadata);
    }

    /** Returns the answers for a liveness and a readiness probe. */
    public OverlayHealth health() {
        return health.current();
    }

    /**
     * Calls a listener with the current health, and within a second of each change, until the result or this overlay is
     * closed. Each listener has a thread of its own.
     */
    public Closeable watchHealth(Consumer<OverlayHealth> listener) {
        return health.watch(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Returns the program's address on the overlay. It changes if another member turns out to have it; listeners then
     * follow, and connections are reset. {@link #endpoint} lists both addresses of a dual-stack network.
     */
    public InetAddress address() {
        return endpoint().spec().addresses().get(0).toInetAddress();
    }

    /**
     * Returns the workload at the other end of a connection, which is the backend that has answered if it leads to a
     * virtual IP. Ask when the connection begins, because an address can later be allocated to another workload.
     *
     * @return empty for a client of a published port, for a socket of the host or of another overlay, and after a reset
     */
    public Optional<Caller> caller(Socket socket) {
        if (!(socket.getRemoteSocketAddress() instanceof InetSocketAddress remote)) {
            return Optional.empty();
        }
        // Another network can have the same addresses, so the connection must be one of this endpoint's.
        IpAddress local = IpAddress.of(socket.getLocalAddress());
        int localPort = socket.getLocalPort();
        boolean isOurs = SocketStack.of(endpoint().socketHost())
                .withTcp(tcp ->
                        tcp.hasConnection(local, localPort, IpAddress.of(remote.getAddress()), remote.getPort()));
        return isOurs ? network().caller(socket.getLocalSocketAddress(), remote) : Optional.empty();
    }

    /**
     * Returns the workload that has an address, as {@link OverlayNetwork#caller(SocketAddress)} does. Pass only the remote
     * addresses of this overlay's sockets and channels: a client on the host's network may have the same address.
     */
    public Optional<Caller> caller(@Nullable SocketAddress remote) {
        return network().caller(remote);
    }

    /** Returns the {@code HOST:PORT} through which others can {@linkplain Builder#join(String...) join}, unless this host is behind NAT. */
    public String joinAddress() {
        return node().gossipAddress().orElseThrow().toString();
    }

    /** Returns the program's endpoint. Its {@link Endpoint#socketHost} is what other socket adapters need. */
    public Endpoint endpoint() {
        return attached.endpoint();
    }

    /** Returns the program's network, with its peers, services and access rules. */
    public OverlayNetwork network() {
        return attached.network();
    }

    /** Returns the underlying node, with its health, counters and other networks. Do not close it. */
    public OverlayNode node() {
        return attached.node();
    }

    /**
     * Stops new connections to the program's {@linkplain Builder#service(String) service} from reaching it, and waits until its
     * listeners can close without failing a client. Call this first when the program shuts down, and keep accepting until
     * it returns. Existing connections, outgoing ones and those to the program's own name continue.
     *
     * <p>This usually takes a third of a second, and a few seconds if members do not respond. An interrupt ends the wait.
     * A drained program cannot return to its service.
     */
    public void drain() {
        member.drainService(BackendAdmission.NONE);
    }

    /**
     * Leaves the cluster and stops the node. Closed sockets first deliver their remaining data, and open ones are
     * reset. The delivery continues while a peer makes progress, and gives up on one that has read nothing for 150 seconds,
     * unless a {@linkplain NodeOptions#drainTimeout(Duration) drain timeout} is set. Idempotent. If a
     * {@link io.dunlin.node.ServiceWatcher} calls this method, it returns at once, and another thread closes the overlay.
     *
     * @throws IOException if data is discarded although its peer may be alive. The overlay is closed anyway
     */
    @Override
    public void close() throws IOException {
        NodeClosing.close(node().name(), member);
    }

    @Override
    public String toString() {
        return endpoint().spec().name() + " at " + address().getHostAddress() + " in network "
                + network().spec().name();
    }

    /**
     * The settings of an {@link Overlay}, which mean the same as the Java agent's options. A key or a token is required,
     * except on a loopback address.
     * Not thread-safe. Each method returns this builder, and throws {@link IllegalArgumentException} for an invalid value.
     */
    public static final class Builder {
        private static final PrintableLog LOG = PrintableLog.of(Overlay.class);

        private final String name;
        private final List<String> join = new ArrayList<>();
        private final List<Cidr> subnets = new ArrayList<>();
        private final List<AccessRule> rules = new ArrayList<>();

        private EndpointOptions pairs = EndpointOptions.DEFAULT;
        private OptionalInt weight = OptionalInt.empty();
        private Optional<Strategy> strategy = Optional.empty();
        private Optional<MemoryCluster> memory = Optional.empty();
        private RuleMode ruleMode = RuleMode.SHARED;
        private Optional<String> network = Optional.empty();
        private Optional<String> service = Optional.empty();
        private Optional<BooleanSupplier> ready = Optional.empty();
        private Optional<HostPort> address = Optional.empty();
        private Optional<Secret<KeyRing>> key = Optional.empty();
        private Optional<Secret<String>> token = Optional.empty();
        private Optional<Path> state = Optional.empty();
        private Optional<Duration> timeout = Optional.empty();
        private Settings node = Settings.NONE;
        private NodeOptions options = NodeOptions.DEFAULT;
        private UnaryOperator<NodeConfig> config = UnaryOperator.identity();
        private boolean hasMulticast;
        private boolean allowsPlaintext;

        private Builder(String name) {
            this.name = name;
        }

        /**
         * Sets the network, which is created if it does not exist. The default is the only network, or else
         * {@code overlay}. In a swarm, a manager must create it as attachable, and only a temporary node may omit it, if
         * there is just one such network.
         */
        public Builder network(String networkName) {
            network = Optional.of(MemberValues.network(networkName));
            return this;
        }

        /**
         * Adds members to join through, as {@code HOST[:PORT]}. Without any, the program founds a cluster. All members may
         * have the same list: one that finds its own address there founds the cluster if nobody responds.
         */
        public Builder join(String... members) {
            for (String member : members) {
                join.add(MemberValues.member(member));
            }
            return this;
        }

        /**
         * Reads the cluster's keys from a file, as {@code overlay-node keys create} writes it, and follows its changes. It
         * must be private, unless another user owns it or it is mounted read-only, as a platform's secrets are.
         */
        public Builder keyFile(Path file) {
            Objects.requireNonNull(file, "file");
            key = Optional.of(Secret.keyFile(file, DefaultListener.of(name)));
            return this;
        }

        /**
         * Sets the cluster's key, which is 16, 24 or 32 random bytes. Any host that has it can join. The array is copied, so
         * it may be wiped after this call. {@link #start} refuses a key of zeros.
         */
        public Builder key(byte[] bytes) {
            if (!KeyRing.isKeyLength(bytes.length)) {
                throw new IllegalArgumentException(
                        "invalid key length of " + bytes.length + " bytes: expected 16, 24 or 32 random bytes");
            }
            byte[] copy = bytes.clone();
            key = Optional.of(Secret.fixed(() -> KeyRing.of(copy)));
            return this;
        }

        /** Reads a swarm's join token from a file, and follows its changes. Without a {@link #state(Path)} directory, the node is temporary. */
        public Builder tokenFile(Path file) {
            Objects.requireNonNull(file, "file");
            token = Optional.of(Secret.tokenFile(file, DefaultListener.of(name)));
            return this;
        }

        /** Sets a swarm's join token, instead of {@link #tokenFile}. */
        public Builder token(String text) {
            SwarmArtifact.checkToken(text);
            token = Optional.of(Secret.fixed(() -> text));
            return this;
        }

        /**
         * Makes the program a backend of a service, whose name resolves to a virtual IP. If other backends are serving, it
         * gets connections only once it listens. In a swarm, a manager must create the service.
         */
        public Builder service(String serviceName) {
            service = Optional.of(MemberValues.hostName("service", serviceName));
            return this;
        }

        /**
         * Sets the program's share of its {@linkplain #service(String) service's} load, relative to the other backends. It
         * is 1 by default, and at most {@value Backend#MAX_WEIGHT}.
         *
         * @since 0.9.0
         */
        public Builder weight(int share) {
            weight = OptionalInt.of(EndpointSpec.named(name).weight(share).weight());
            return this;
        }

        /**
         * Sets how the {@linkplain #service(String) service's} virtual IP picks a backend for a connection. The start fails
         * if the service exists with another strategy. By default, an existing service keeps its own, and a new one has round robin.
         *
         * @since 0.9.0
         */
        public Builder strategy(Strategy balancing) {
            strategy = Optional.of(balancing);
            return this;
        }

        /**
         * Adds an entry to the program's first {@linkplain Overlay#setMetadata metadata}, which arrives together with the member.
         *
         * @since 0.9.0
         */
        public Builder metadata(String entryKey, String value) {
            var entries = new HashMap<>(pairs.metadata());
            entries.put(entryKey, value);
            pairs = pairs.metadata(entries);
            return this;
        }

        /**
         * Adds {@linkplain AccessRule#parse access rules}, such as {@code api:5432}. The program enforces exactly these, in
         * place of its {@linkplain #service(String) service's}. They affect no other replica. Not for a swarm.
         */
        public Builder allowFrom(String... accessRules) {
            for (String rule : accessRules) {
                rules.add(AccessRule.parse(rule));
            }
            return this;
        }

        /**
         * Makes the program ignore its service's rules even without {@link #allowFrom}, which implies this setting. It then
         * accepts every caller. Not for a swarm.
         */
        public Builder ownRules() {
            ruleMode = RuleMode.OWN;
            return this;
        }

        /** Removes the shared rules of the {@link #service(String)} on all nodes, once the start has succeeded. Not for a swarm. */
        public Builder clearRules() {
            ruleMode = RuleMode.CLEAR;
            return this;
        }

        /**
         * Names the cluster, such as {@code production}. Members with different names exclude each other, even with the same
         * key. A member without a name excludes nobody, so a name can be added in a rolling update. Not for a swarm.
         */
        public Builder cluster(String clusterName) {
            node = node.with(NodeSettings.CLUSTER, clusterName);
            return this;
        }

        /** Sets the {@linkplain NodeOptions#gracePeriod(Duration) grace period} of connections to an unreachable backend. */
        public Builder gracePeriod(Duration period) {
            node = node.with(NodeSettings.GRACE_PERIOD, period);
            return this;
        }

        /**
         * Lets the program say when it is ready. While the callback returns false or throws, {@link Overlay#health()} is not
         * ready, and the {@link #service(String)} sends the program no new connections. Existing ones continue.
         *
         * <p>The callback runs twice a second on a thread of its own, first during {@link #start}. While it blocks, its
         * last answer holds. After 30 seconds, that is reported as a problem, and the service prefers its other backends.
         */
        public Builder readyWhen(BooleanSupplier isReady) {
            ready = Optional.of(isReady);
            return this;
        }

        /** Adds a label, which access rules can match and servers can {@linkplain Caller#labels() read}. */
        public Builder label(String labelKey, String value) {
            pairs = pairs.label(labelKey, value);
            return this;
        }

        /** Adds a subnet that the network must have, such as {@code 10.1.0.0/24}. By default, a new network gets a free one. */
        public Builder subnet(String cidr) {
            subnets.add(Cidr.parse(cidr));
            return this;
        }

        /** Requires that the network carries multicast and broadcast. */
        public Builder multicast() {
            hasMulticast = true;
            return this;
        }

        /**
         * Sets the address or interface at which other nodes reach this host, optionally with the gossip port, as in
         * {@code eth0:8000}. The default is the source of the route to the members, or of the default route.
         */
        public Builder address(String underlay) {
            address = Optional.of(MemberValues.address(underlay));
            return this;
        }

        /**
         * Sets the IP address that other nodes send to, if it is not one of this program's own, as in a container with mapped
         * ports. The gossip port (TCP and UDP) and the data-path port (UDP) must be forwarded with their numbers unchanged.
         */
        public Builder advertise(String hostAddress) {
            node = node.parse(NodeSettings.ADVERTISE_HOST, hostAddress);
            return this;
        }

        /**
         * Sets a directory for this program only, with which it keeps its address, the access rules and its swarm membership
         * when it restarts. By default, nothing is stored, and closing releases the address.
         */
        public Builder state(Path directory) {
            state = Optional.of(directory);
            return this;
        }

        /**
         * Sets how long {@link #start} waits for the cluster. The default is 30 seconds, or five minutes for a seed that is
         * only slow. A step that takes less than 2.5 seconds never times out.
         *
         * <p>By default, a seed that refuses the key, or belongs to another swarm, fails the start at once. With a timeout, it
         * causes a warning and further attempts instead, because DNS may still list an address that another cluster has reused.
         */
        public Builder timeout(Duration limit) {
            if (limit.isNegative()) {
                throw new IllegalArgumentException("timeout must not be negative: " + limit);
            }
            timeout = Optional.of(limit);
            return this;
        }

        /**
         * Sets the timing of gossip, and with it how soon a failure is detected. Give all members the same. Not for a swarm.
         *
         * @since 0.9.0
         */
        public Builder gossipProfile(Profile profile) {
            GossipConfig gossip = GossipConfig.named(name).profile(profile);
            return nodeConfig(before -> before.gossip(gossip));
        }

        /**
         * Makes the program a member of a cluster in memory, for a test. That cluster supplies the key, the address and the
         * members to join through, so these must not be set. Closing the cluster stops the overlay too.
         *
         * @since 0.9.0
         */
        public Builder inMemory(MemoryCluster cluster) {
            memory = Optional.of(cluster);
            return this;
        }

        /** Sets the options of the underlying node, such as its buffer limit, port policy and proxy. */
        public Builder nodeOptions(NodeOptions nodeOptions) {
            options = Objects.requireNonNull(nodeOptions, "nodeOptions");
            return this;
        }

        /**
         * Changes the configuration of the underlying node, such as its single worker or its data-path port. Several
         * changes apply in order, and each may be called more than once. {@link #start} refuses an address, and any gossip
         * setting but the profile, because other methods of this builder decide on these.
         */
        public Builder nodeConfig(UnaryOperator<NodeConfig> change) {
            Objects.requireNonNull(change, "change");
            UnaryOperator<NodeConfig> earlier = config;
            config = before -> change.apply(earlier.apply(before));
            return this;
        }

        /**
         * Gives up privacy: the program may use an unencrypted network, and creates one if there is none. It also needs no
         * key, and then anyone who can reach its host can join.
         */
        public Builder allowPlaintext() {
            allowsPlaintext = true;
            return this;
        }

        /**
         * Joins the cluster, and blocks until the running peers can reach the program. If it fails, it stops the node.
         *
         * @throws IllegalArgumentException if the settings are incomplete or contradictory, or a file is unusable
         * @throws InterruptedIOException if the thread is interrupted
         * @throws IOException at once if the cluster refuses the key or token, or its network contradicts the settings; after
         *     the {@link #timeout(Duration)} if the cluster does not respond, or the name is in use
         */
        public Overlay start() throws IOException {
            checkCombination();
            Wording wording = new BuilderWording();
            Consumer<String> log = DefaultListener.of(name);
            var settings = new JoinSettings(
                    name,
                    List.copyOf(join),
                    address,
                    key,
                    token,
                    state,
                    networkSettings(),
                    options.settings().with(node),
                    config,
                    Optional.empty(),
                    false,
                    wording,
                    log);
            EndpointSpec spec = EndpointSpec.named(name).weight(weight.orElse(1));
            var endpoint = new EndpointSettings(
                    service.map(spec::service).orElse(spec),
                    pairs.labels(),
                    pairs.metadata(),
                    strategy,
                    rules.isEmpty() ? AccessPolicy.OPEN : AccessPolicy.of(rules),
                    rules.isEmpty() ? ruleMode : RuleMode.OWN,
                    state.isPresent());
            var progress = Progress.limited(
                    timeout, wording, System::nanoTime, line -> LOG.info(log, line), line -> LOG.warn(log, line));
            var member = new Member(settings, endpoint, progress);
            memory.ifPresent(member::runIn);
            ready.map(CallbackCheck::new).ifPresent(member.readiness()::use);
            try {
                return new Overlay(member, member.start());
            } catch (BadInput e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while " + name + " was joining its cluster");
            }
        }

        private NetworkSettings networkSettings() {
            return new NetworkSettings(
                    network, List.copyOf(subnets), NetworkSettings.encryptedUnless(allowsPlaintext), hasMulticast);
        }

        private void checkCombination() {
            NodeConfigCheck.check(config.apply(NodeConfig.named(name)));
            if (service.isEmpty()
                    && (weight.isPresent()
                            || strategy.isPresent()
                            || !pairs.metadata().isEmpty())) {
                throw new IllegalArgumentException(
                        "weight, strategy and metadata describe a member of a service: add service(NAME)");
            }
            boolean findsCluster = key.isPresent() || token.isPresent() || address.isPresent() || !join.isEmpty();
            if (memory.isPresent() && (findsCluster || node.has(NodeSettings.ADVERTISE_HOST))) {
                throw new IllegalArgumentException(
                        "inMemory cannot be combined with a key, token, join, address or advertise: the MemoryCluster decides these");
            }
            if (token.isPresent() && (key.isPresent() || !subnets.isEmpty() || !rules.isEmpty())) {
                throw new IllegalArgumentException(
                        "a token cannot be combined with a key, subnet or allowFrom: a swarm's managers decide these");
            }
            if (token.isPresent() && (node.has(NodeSettings.CLUSTER) || ruleMode != RuleMode.SHARED)) {
                throw new IllegalArgumentException(
                        "a token cannot be combined with cluster, ownRules or clearRules: a swarm's managers decide these");
            }
            if (ruleMode == RuleMode.CLEAR && (service.isEmpty() || !rules.isEmpty())) {
                throw new IllegalArgumentException(
                        "clearRules removes the access rules of a service: it needs service(NAME), and no allowFrom");
            }
            if (!rules.isEmpty() && service.isEmpty()) {
                throw new IllegalArgumentException("allowFrom guards a backend of a service: add service(NAME)");
            }
            var _ = networkSettings().spec("default"); // This checks the subnets against each other.
            if (join.size() > MemberValues.MAX_JOIN) {
                throw new IllegalArgumentException("join has " + join.size() + " addresses: the maximum is "
                        + MemberValues.MAX_JOIN + ", and a few are enough");
            }
        }
    }
}
