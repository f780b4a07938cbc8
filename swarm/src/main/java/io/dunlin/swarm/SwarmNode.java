package io.dunlin.swarm;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.manager.Backup;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.cluster.manager.Memberships;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Role;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.manage.BackupFile;
import io.dunlin.swarm.manage.Ingress;
import io.dunlin.swarm.manage.ManagedSwarm;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node of a swarm, to embed:
 *
 * <pre>{@code
 * var config = SwarmConfig.of(NodeConfig.named("host1").dataPath("192.168.99.101"), Path.of("/var/lib/myprogram/swarm"));
 * Optional<SwarmNode> before = SwarmNode.resume(config);
 * try (SwarmNode node = before.isPresent() ? before.get() : SwarmNode.join(config, token, "192.168.99.100")) {
 *     node.swarm().createNetwork(SwarmNetworkSpec.named("backend").encrypted());      // on a manager
 *     node.network("backend").attach(EndpointSpec.named("db").namespace("/run/netns/db"));
 * }
 * }</pre>
 *
 * <p>Any thread. {@link MemorySwarm} has the same for tests, without sockets.
 */
public final class SwarmNode implements AutoCloseable {
    /** How long a change may wait for managers to agree. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final OverlayPart overlay;
    private final Swarm swarm;

    /** Null: the swarm is in memory. */
    private final @Nullable Place place;

    /** A node's place on a host. */
    private record Place(Membership membership, Path directory) {}

    private SwarmNode(SwarmConfig config, Host host, Membership membership) throws IOException {
        this.place = new Place(membership, config.directory());
        this.overlay = start(config, host, membership);
        this.swarm = new ManagedSwarm(membership, host, overlay.node());
    }

    /** For a swarm in memory. */
    SwarmNode(OverlayPart overlay, Swarm swarm) {
        this.overlay = overlay;
        this.swarm = swarm;
        this.place = null;
    }

    // ------------------------------------------------------------------ how it begins

    /**
     * Begins a swarm with this node as its manager. Networks get their subnets from the pools of the node's configuration, and all nodes have its data-path port.
     *
     * @throws IOException if the node's directory has a swarm already, or the node cannot listen
     */
    public static SwarmNode init(SwarmConfig config) throws IOException {
        requireNone(config);
        return begin(config, host -> {
            Membership membership = Memberships.found(
                    setup(config, host),
                    config.reachedAt(),
                    config.node().pools().ranges(),
                    config.node().port());
            Ingress.make(membership.requireManager(), host);
            return membership;
        });
    }

    /**
     * Joins a swarm.
     *
     * @param token which says as what: {@link #joinToken}, or {@code overlay-node swarm join-token} on a manager
     * @param managers {@code ADDRESS[:PORT]}, of which one has to answer
     * @throws IllegalArgumentException if that is no token
     * @throws IOException if the token does not hold, nobody answers, or who answers is not of the token's swarm
     */
    public static SwarmNode join(SwarmConfig config, String token, String... managers) throws IOException {
        requireNone(config);
        JoinToken parsed = JoinToken.parse(token);
        List<InetSocketAddress> at = addresses(managers);
        return begin(config, host -> Memberships.join(setup(config, host), config.reachedAt(), parsed, at));
    }

    private static List<InetSocketAddress> addresses(String... managers) {
        return Arrays.stream(managers)
                .map(text -> HostPort.parse(text, SwarmConfig.MANAGER_PORT))
                .map(each -> new InetSocketAddress(each.host(), each.port()))
                .toList();
    }

    /**
     * Resumes in a swarm whose managers have new addresses. The node keeps its identity, role, labels and addresses.
     *
     * @param managers {@code ADDRESS[:PORT]}, of which one has to answer. It may be this node's own, if it is a manager
     * @throws IOException if the directory is of no swarm, no manager of that swarm answers, or the managers do not know
     *     this node
     */
    public static SwarmNode rejoin(SwarmConfig config, String... managers) throws IOException {
        if (!isThere(config)) {
            throw new IOException(config.directory() + " is of no swarm: join one with a token");
        }
        List<InetSocketAddress> at = addresses(managers);
        return begin(config, host -> {
            Membership membership = Memberships.resume(setup(config, host), config.reachedAt());
            try {
                membership.findManagers(at);
                return membership;
            } catch (IOException | RuntimeException e) {
                membership.close();
                throw e;
            }
        });
    }

    /** Goes on in the swarm that the node's directory is of. No manager is needed for what the node had. Empty: there is none yet. */
    public static Optional<SwarmNode> resume(SwarmConfig config) throws IOException {
        return isThere(config)
                ? Optional.of(begin(config, host -> Memberships.resume(setup(config, host), config.reachedAt())))
                : Optional.empty();
    }

    /**
     * Goes on as the only manager of the swarm: the others are lost for good, and workers if they come back.
     *
     * @throws IOException if this node was none of its managers
     */
    public static SwarmNode resumeAlone(SwarmConfig config) throws IOException {
        return begin(config, host -> Memberships.resumeAlone(setup(config, host), config.reachedAt()));
    }

    /** Begins again with a swarm of which a {@linkplain #backup backup} is left, on any host. */
    public static SwarmNode restore(SwarmConfig config, Path backup) throws IOException {
        requireNone(config);
        Backup read = Backup.read(backup);
        return begin(config, host -> Memberships.restore(setup(config, host), config.reachedAt(), read));
    }

    private static boolean isThere(SwarmConfig config) throws IOException {
        return Files.exists(config.directory()) && Memberships.isThere(config.directory());
    }

    private static void requireNone(SwarmConfig config) throws IOException {
        if (isThere(config)) {
            throw new IOException(
                    config.directory() + " is of a node that is part of a swarm: resume it, or have it leave");
        }
    }

    /** Comes into a swarm, or back to it. */
    private interface Way {
        Membership enter(Host host) throws IOException;
    }

    private static SwarmNode begin(SwarmConfig config, Way way) throws IOException {
        Host host = ThisHost.get();
        Membership membership = way.enter(host);
        try {
            var _ = membership.await(_ -> true, PATIENCE);
            return new SwarmNode(config, host, membership);
        } catch (IOException | RuntimeException e) {
            membership.close();
            throw e;
        }
    }

    private static Membership.Setup setup(SwarmConfig config, Host host) {
        var listen =
                new InetSocketAddress(config.listen().host(), config.listen().port());
        return new Membership.Setup(config.node().name(), config.directory(), listen, host, PATIENCE);
    }

    private static OverlayPart start(SwarmConfig config, Host host, Membership membership) throws IOException {
        var node = config.node().keys().ringFile() == null
                ? config.node()
                        .keys(config.node()
                                .keys()
                                .ringFile(SwarmSettings.usableRing(config.directory(), config.news())))
                : config.node();
        SwarmGossip gossip = SwarmGossip.of(membership);
        try {
            String dataPath = String.valueOf(node.dataPath());
            var complete = SwarmSettings.complete(node, membership, gossip.config(dataPath, config.reachedAt()));
            var managers = new SwarmManagers(membership, host);
            return new OverlayPart(
                    membership,
                    host,
                    gossip,
                    OverlayNode.start(complete, config.options(), managers),
                    config.runners(),
                    config.news(),
                    membership);
        } catch (IOException | RuntimeException e) {
            gossip.close();
            throw e;
        }
    }

    // ------------------------------------------------------------------ what it has

    /** What managers decide, and how to change it. */
    public Swarm swarm() {
        return swarm;
    }

    /** The node itself: its peers, counters, traces and the networks that it takes part in. */
    public OverlayNode overlay() {
        return overlay.node();
    }

    /**
     * Takes part in a network of the swarm, and offers its services, until the network is closed. The same network where the node takes part already.
     *
     * @throws IllegalStateException if the swarm has no such network
     */
    public OverlayNetwork network(String name) {
        overlay.use(name);
        return overlay.node().networks().stream()
                .filter(each -> each.spec().name().equalsIgnoreCase(name))
                .findFirst()
                .orElseGet(() -> overlay.node().network(NetworkSpec.named(name)));
    }

    private Place requirePlace() {
        return Optional.ofNullable(place)
                .orElseThrow(() -> new IllegalStateException(
                        "this swarm is in memory alone: it has no tokens, and no files to leave or to back up"));
    }

    /** What nodes join with, on a manager. Whoever has it can let nodes in: it is for no log. */
    public String joinToken(SwarmRole role) throws IOException {
        return requirePlace()
                .membership()
                .requireManager()
                .token(Role.valueOf(role.name()))
                .text();
    }

    /** Makes the token of this role worthless, and another one. Nodes that joined stay. */
    public String rotateJoinToken(SwarmRole role) throws IOException {
        return requirePlace()
                .membership()
                .requireManager()
                .turnToken(Role.valueOf(role.name()))
                .text();
    }

    /** The swarm's root certificates, as PEM: one, and two while nodes get certificates of the next. On a manager. */
    public List<String> rootCertificates() throws IOException {
        return requirePlace().membership().requireManager().read(ClusterState::roots);
    }

    /**
     * Begins to replace the root, on a manager. All nodes get certificates of the next one by themselves, and those that are off when they come back. After the last one the
     * root before is trusted no more, and tokens of its time are worthless.
     */
    public void replaceRoot() throws IOException {
        requirePlace().membership().requireManager().replaceRoot();
    }

    /** The names of nodes that a replacement of the root still waits for. On a manager. */
    public List<String> uncertified() throws IOException {
        return requirePlace().membership().requireManager().uncertified();
    }

    /** Says for how long the certificates hold that nodes get from now on, an hour to ten years, on a manager. Without it 90 days. */
    public void certificateLife(Duration life) throws IOException {
        requirePlace().membership().requireManager().certificateLife(life);
    }

    /**
     * Keeps all that the swarm is in a new file, while it goes on, on a manager. Whoever has the file can let nodes in: its owner alone may read it.
     *
     * @throws java.nio.file.FileAlreadyExistsException if there is such a file
     */
    public void backup(Path file) throws IOException {
        BackupFile.write(requirePlace().membership().requireManager().backup(), file);
    }

    /**
     * Leaves the swarm, and closes the node. Its addresses are free.
     *
     * @param isForced also if no manager hears of it, or if it is a manager. The last manager takes the swarm with it
     */
    public void leave(boolean isForced) throws IOException {
        Place left = requirePlace();
        overlay.node().drainSockets(); // Peers drop this node's packets once it has left.
        left.membership().leave(isForced);
        close();
        Files.deleteIfExists(SwarmSettings.ring(left.directory()));
    }

    /** Ends the node. Its swarm keeps its place, its networks and its addresses. Idempotent. */
    @Override
    public void close() throws IOException {
        overlay.close();
    }
}
