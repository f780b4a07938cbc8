package io.dunlin.overlay.join;

import io.dunlin.common.threads.Resources;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.MemoryCluster;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.platform.DefaultPools;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.seeds.DataPathDiscovery;
import io.dunlin.overlay.seeds.SeedSearch;
import io.dunlin.overlay.seeds.Underlay;
import io.dunlin.overlay.settings.ConfiguredNode;
import io.dunlin.overlay.settings.EndpointSettings;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A cluster without managers, which the node joins through its seeds or founds. */
final class GossipCluster implements Cluster {
    private static final String DEFAULT_NETWORK = "overlay";

    /**
     * How many times longer a suspicion lasts if nobody confirms it. After a partition, nobody can, because the others
     * have forgotten the suspect. A JVM that is wrongly declared dead returns by itself, so memberlist's 6 gains little.
     */
    private static final int UNCONFIRMED_SUSPICION = 2;
    /**
     * The LAN profile with two shorter intervals. Faster gossip halves the waits for conflicts and for leaving. Members
     * call a lost seed three times per push/pull interval, which is how they find a restarted first node.
     */
    private static final Profile PROFILE = profile(Profile.lan(), Duration.ofMillis(100), Duration.ofSeconds(6));

    /** A node may learn of its peers before it learns of their networks, so a guest asks this many times. */
    private static final int NETWORK_POLLS = 60;

    private static final long NETWORK_POLL_MILLIS = 50;

    private final JoinSettings settings;
    private final Optional<MemoryCluster> memory;
    private final Progress progress;
    private final Resources resources;

    private boolean isFirst;
    private boolean isSeed;
    private @Nullable SeedSearch search;

    GossipCluster(JoinSettings settings, Optional<MemoryCluster> memory, Progress progress, Resources resources) {
        this.memory = memory;
        this.settings = settings;
        this.progress = progress;
        this.resources = resources;
    }

    private static Profile profile(Profile base, Duration gossipInterval, Duration pushPullInterval) {
        return new Profile(
                base.probeInterval(),
                base.probeTimeout(),
                base.indirectChecks(),
                base.suspicionMult(),
                UNCONFIRMED_SUSPICION,
                base.awarenessMax(),
                gossipInterval,
                base.gossipNodes(),
                base.gossipToTheDead(),
                pushPullInterval,
                base.streamTimeout(),
                base.retransmitMult());
    }

    @Override
    public Settings find() throws IOException, InterruptedException {
        Settings setup = settings.file().isPresent() ? findFrom(settings.file().get()) : findFromSettings();
        if (settings.state().isEmpty()) {
            return setup;
        }
        Path state = settings.state().get();
        PoolsConfig pools = setup.get(NodeSettings.POOLS);
        return setup.with(
                        NodeSettings.POOLS,
                        pools.stateFile() == null ? pools.stateFile(state.resolve("addresses")) : pools)
                .with(NodeSettings.POLICY_FILE, state.resolve(setup.get(NodeSettings.NAME) + ".policies"));
    }

    private Settings findFrom(ConfiguredNode file) throws IOException, InterruptedException {
        if (!settings.join().isEmpty()) {
            throw new BadInput("option join cannot be combined with config: set gossip.join in the file");
        }
        Settings setup = file.node();
        GossipConfig gossip = setup.getOrNull(NodeSettings.GOSSIP);
        InetAddress address = Underlay.named(setup.get(NodeSettings.DATA_PATH).toString());
        if (gossip != null) {
            InetAddress listen = gossip.listen().address().getAddress();
            InetAddress source = listen == null || listen.isAnyLocalAddress() ? address : listen;
            SeedSearch.Found found = new SeedSearch(
                            gossip, Optional.of(source), NodeOptions.of(setup).links(), settings, progress)
                    .run();
            isFirst = found.member().isEmpty();
            isSeed = found.isSeed();
        }
        return setup;
    }

    private Settings findFromSettings() throws IOException, InterruptedException {
        if (memory.isPresent()) {
            return settings.applyTo(NodeConfig.named(settings.name()).pools(DefaultPools.OF_PROGRAMS));
        }
        GossipConfig gossip = gossip();
        NodeOptions options = NodeOptions.of(settings.node());
        Optional<InetAddress> given = settings.address().isPresent()
                ? Optional.of(Underlay.named(settings.address().get().host()))
                : Optional.empty();

        if (!settings.isGuest()) { // A guest gets a better error from its seed, which may belong to a swarm.
            checkKey(
                    gossip,
                    given.map(InetAddress::isLoopbackAddress)
                            .orElse(gossip.seeds().stream().allMatch(GossipCluster::isLoopback)));
        }
        search = new SeedSearch(gossip, given, options.links(), settings, progress);
        SeedSearch.Found found = search.run();
        checkKey(gossip, found.address().isLoopbackAddress());
        isFirst = found.member().isEmpty();
        isSeed = found.isSeed();
        List<HostPort> seeds = search.seedsAfter(found);
        String address = IpAddress.of(found.address()).toString();
        gossip =
                gossip.seeds(seeds).listen(new HostPort(address, gossip.listen().port()).toString());

        NodeConfig node = NodeConfig.named(settings.name()).workers(1); // One worker is enough for one endpoint.
        if (settings.isGuest()) {
            var discovered = DataPathDiscovery.find(gossip, options.links(), settings.wording(), progress);
            gossip = discovered.gossip();
            node = node.port(discovered.dataPathPort());
        } else {
            node = node.pools(DefaultPools.OF_PROGRAMS);
        }
        Settings setup = settings.applyTo(node);
        gossip = gossip.profile(profileOf(setup, gossip.profile()));
        return setup.parse(NodeSettings.DATA_PATH, address).with(NodeSettings.GOSSIP, gossip);
    }

    private static Profile profileOf(Settings setup, Profile otherwise) {
        GossipConfig chosen = setup.getOrNull(NodeSettings.GOSSIP);
        return chosen == null ? otherwise : chosen.profile();
    }

    /** Refuses a node without a key, unless it has opted out of encryption, or only this host can reach it. */
    private void checkKey(GossipConfig gossip, boolean isOnLoopback) {
        boolean needsKey = settings.network().requiresEncryption() || (!isOnLoopback && !gossip.isPlaintext());
        if (needsKey && gossip.keyRing() == null) {
            throw new BadInput(settings.wording().missingKey());
        }
    }

    private static boolean isLoopback(HostPort seed) {
        InetAddress literal = seed.address().getAddress();
        return literal == null ? seed.host().equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
    }

    private GossipConfig gossip() throws IOException {
        if (settings.node().has(NodeSettings.GOSSIP)) {
            return settings.node().get(NodeSettings.GOSSIP);
        }
        int port = settings.address()
                .map(HostPort::port)
                .filter(given -> given != 0)
                .orElse(GossipConfig.DEFAULT_PORT);
        GossipConfig gossip = GossipConfig.named(settings.name())
                .listen("0.0.0.0:" + port)
                .profile(PROFILE)
                .seeds(settings.join(GossipConfig.DEFAULT_PORT));
        if (settings.key().isPresent()) {
            KeyRing keys = settings.key().get().read();
            resources.add(keys::close);
            gossip = gossip.encrypted(keys);
        }
        IpAddress host = settings.node().getOrNull(NodeSettings.ADVERTISE_HOST);
        if (host != null) {
            gossip = gossip.advertise(new HostPort(host.toString(), 0).toString()); // with the port that is bound
        }
        return settings.network().isPlaintext() ? gossip.plaintext() : gossip;
    }

    @Override
    public OverlayNode start(Settings setup) throws IOException {
        NodeOptions options = NodeOptions.of(setup).selfAssigning().sharedHeap();
        options = settings.clusterName().map(options::clusterName).orElse(options);
        if (memory.isEmpty()) {
            return OverlayNode.start(NodeConfig.of(setup), options);
        }
        OverlayNode node = memory.get().node(NodeConfig.of(setup), options, profileOf(setup, Profile.local()));
        isFirst = Objects.requireNonNull(node.config().gossip()).seeds().isEmpty();
        return node;
    }

    @Override
    public void followSecret(OverlayNode node) {
        node.followedKeys().ifPresent(keys -> keys.reportTo(progress::announce));
    }

    @Override
    public String awaitNetwork(OverlayNode node, EndpointSettings endpoint) throws IOException, InterruptedException {
        if (!isFirst && node.config().gossip() != null) {
            new PeerSync(node, settings, progress).awaitClusterState(isSeed);
        }
        if (settings.isGuest()) {
            return existingNetwork(node);
        }
        if (search != null) {
            search.checkAdvertised(node.paths().reachability());
        }
        return settings.network().name().orElseGet(() -> {
            List<String> known = names(node);
            if (known.size() > 1 && !known.contains(DEFAULT_NETWORK)) {
                throw new BadInput(settings.wording().severalNetworks(String.join(", ", known)));
            }
            return known.size() == 1 ? known.get(0) : DEFAULT_NETWORK;
        });
    }

    private String existingNetwork(OverlayNode node) throws InterruptedException {
        for (int i = 0; names(node).isEmpty() && i < NETWORK_POLLS; i++) {
            Thread.sleep(NETWORK_POLL_MILLIS);
        }
        List<String> known = names(node);
        if (known.isEmpty()) {
            throw new BadInput("the cluster has no network yet: create one with \"overlay-node network create\"");
        }
        if (settings.network().name().isEmpty() && known.size() > 1) {
            throw new BadInput(settings.wording().severalNetworks(String.join(", ", known)));
        }
        String name = settings.network().name().orElse(known.get(0));
        if (!known.contains(name)) {
            throw new BadInput(
                    "the cluster has no network \"" + name + "\": expected one of " + String.join(", ", known));
        }
        if (node.keys().isEmpty()
                && node.clusterNetworks().stream().anyMatch(each -> each.name().equals(name) && each.isEncrypted())) {
            throw new BadInput("network " + name + " is encrypted with static keys: omit "
                    + settings.wording().option("join") + " and run the command on one of its nodes");
        }
        return name;
    }

    private static List<String> names(OverlayNode node) {
        return node.clusterNetworks().stream().map(PoolsStatus.Network::name).toList();
    }
}
