package io.dunlin.agent.node;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.log.Progress;
import io.dunlin.agent.options.AgentOptions;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.Reachability;
import io.dunlin.node.peers.OpenGossip;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.KeyFile;
import io.dunlin.overlay.input.SecretFile;
import io.dunlin.swarm.assembly.MemberStatus;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A cluster without managers, which the node joins through its seeds or founds. */
final class GossipCluster implements Cluster {
    static final String DEFAULT_NETWORK = "overlay";

    /**
     * The LAN profile with two shorter intervals. Faster gossip halves the waits for conflicts and for leaving. Members
     * call a lost seed three times per push/pull interval, which is how they find a restarted first node.
     */
    private static final Profile PROFILE = profile(Profile.lan(), Duration.ofMillis(100), Duration.ofSeconds(6));

    /** Programs come and go far more often than hosts, so the addresses of absent ones are reused sooner. */
    private static final PoolsConfig POOLS = PoolsConfig.DEFAULT
            .ranges(IpamConfig.defaults().quarantine(Duration.ofSeconds(10)))
            .patience(Duration.ofSeconds(2))
            .reclaimAfter(Duration.ofDays(1));

    /** A host route with this prefix, or a shorter one, would exclude the whole default pool. */
    private static final int POOL_PREFIX = 8;

    private final AgentOptions options;
    private final Optional<NodePlan> file;
    private final String name;
    private final Progress progress;

    private boolean isFirst;
    private boolean isOpen;

    /**
     * Prepares to join.
     *
     * @param file the configuration file, which replaces the options that configure the node
     */
    GossipCluster(AgentOptions options, Optional<NodePlan> file, String name, Progress progress) {
        this.options = options;
        this.file = file;
        this.name = name;
        this.progress = progress;
    }

    private static Profile profile(Profile base, Duration gossipInterval, Duration pushPullInterval) {
        return new Profile(
                base.probeInterval(),
                base.probeTimeout(),
                base.indirectChecks(),
                base.suspicionMult(),
                base.suspicionMaxTimeoutMult(),
                base.awarenessMax(),
                gossipInterval,
                base.gossipNodes(),
                base.gossipToTheDead(),
                pushPullInterval,
                base.streamTimeout(),
                base.retransmitMult());
    }

    @Override
    public NodePlan find() throws IOException, InterruptedException {
        NodePlan plan = file.isPresent() ? findFrom(file.get()) : findFromOptions();
        Console.demote("no seed has responded yet");
        GossipConfig gossip = plan.node().gossip();
        Optional<String> risk = gossip == null ? Optional.empty() : OpenGossip.risk(gossip);
        isOpen = risk.isPresent();
        if (isOpen) {
            Console.demote(" has no key: ");
            Console.warn("without a key, anyone who can reach "
                    + Objects.requireNonNull(gossip).listen()
                    + " can join, take over names and replace access rules: run \"overlay-node keys create cluster.key\","
                    + (file.isPresent() ? " and set gossip.keyFile" : " and add private,key-file=cluster.key")
                    + " on all members");
        }
        if (options.state().isPresent() && plan.node().pools().stateFile() == null) {
            return plan.pools(
                    plan.node().pools().stateFile(options.state().get().resolve("addresses")));
        }
        return plan;
    }

    private NodePlan findFrom(NodePlan plan) throws IOException, InterruptedException {
        if (!options.join().isEmpty()) {
            throw new BadInput("option join cannot be combined with config: set gossip.join in the file");
        }
        GossipConfig gossip = plan.node().gossip();
        if (options.host().isPrivate() && gossip != null && gossip.keyRing() == null) {
            throw new BadInput("the option private needs the cluster's key: set gossip.keyFile in "
                    + options.config().orElseThrow());
        }
        InetAddress address =
                Underlay.named(Objects.requireNonNull(plan.node().dataPath()).toString());
        if (gossip != null) {
            InetAddress listen = gossip.listen().address().getAddress();
            InetAddress source = listen == null || listen.isAnyLocalAddress() ? address : listen;
            isFirst = new SeedSearch(gossip, Optional.of(source), plan.options().links(), progress)
                    .run()
                    .member()
                    .isEmpty();
        }
        return plan;
    }

    private NodePlan findFromOptions() throws IOException, InterruptedException {
        int port = options.address()
                .map(HostPort::port)
                .filter(given -> given != 0)
                .orElse(GossipConfig.DEFAULT_PORT);
        GossipConfig gossip = GossipConfig.named(name)
                .listen("0.0.0.0:" + port)
                .profile(PROFILE)
                .seeds(options.join(GossipConfig.DEFAULT_PORT));
        if (options.keyFile().isPresent()) {
            gossip = gossip.encrypted(KeyFile.read(options.keyFile().get()));
            SecretFile.warning(options.keyFile().get()).ifPresent(Console::warn);
        } else if (options.isEncrypted()) {
            throw options.missingKey();
        }
        Optional<InetAddress> given = options.address().isPresent()
                ? Optional.of(Underlay.named(options.address().get().host()))
                : Optional.empty();

        SeedSearch.Found found = new SeedSearch(gossip, given, LinkOptions.DEFAULT, progress).run();
        isFirst = found.member().isEmpty();
        var seeds = new ArrayList<>(gossip.seeds());
        found.member().filter(member -> !seeds.contains(member)).ifPresent(seeds::addFirst);
        String address = IpAddress.of(found.address()).toString();
        return AgentNode.plan(NodeConfig.named(name)
                .dataPath(address)
                .gossip(gossip.seeds(seeds).listen(new HostPort(address, port).toString()))
                .pools(isFirst && options.subnets().isEmpty() ? avoidingHostRoutes() : POOLS));
    }

    private static PoolsConfig avoidingHostRoutes() throws IOException {
        IpamConfig ranges = POOLS.ranges();
        for (Cidr route : HostRoutes.list().keySet()) {
            if (route.base().isIpv4() && route.prefix() > POOL_PREFIX) {
                ranges = ranges.exclude(Subnet.parse(route.toString()));
            }
        }
        return POOLS.ranges(ranges);
    }

    @Override
    public OverlayNode start(NodePlan plan) throws IOException {
        return OverlayNode.start(
                plan.node(),
                options.state()
                        .map(state -> plan.options()
                                .policyFile(state.resolve(plan.node().name() + ".policies")))
                        .orElse(plan.options()));
    }

    @Override
    public String awaitNetwork(OverlayNode node, Optional<String> requested) throws InterruptedException {
        if (!isFirst && node.config().gossip() != null) {
            new PeerSync(node, progress).awaitClusterState();
        }
        if (requested.isPresent()) {
            return requested.get();
        }
        List<String> known =
                node.pools().networks().stream().map(PoolsStatus.Network::name).toList();
        if (known.size() > 1 && !known.contains(DEFAULT_NETWORK)) {
            throw new BadInput("the cluster has several networks: choose one of " + String.join(", ", known)
                    + " with network=NAME");
        }
        return known.size() == 1 ? known.getFirst() : DEFAULT_NETWORK;
    }

    @Override
    public Optional<SwarmControl> follow(OverlayNode node, NetworkReconciler networks) {
        return Optional.empty();
    }

    @Override
    public Optional<MemberStatus> membership() {
        return Optional.empty();
    }

    @Override
    public String describe(OverlayNode node) {
        if (node.gossipAddress().isEmpty()) {
            return "without gossip";
        }
        if (node.paths().reachability().state() == Reachability.State.OUTBOUND_ONLY) {
            return "outbound-only, so others must join through another node";
        }
        return (isOpen ? "without key-file, anyone who reaches this port can use" : "others can use") + " join="
                + node.gossipAddress().get();
    }
}
