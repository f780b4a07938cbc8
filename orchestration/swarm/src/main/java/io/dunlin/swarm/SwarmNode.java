package io.dunlin.swarm;

import io.dunlin.common.threads.Resources;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.background.NodeClosing;
import io.dunlin.swarm.assembly.EmbeddedNode;
import io.dunlin.swarm.assembly.NodeExtension;
import io.dunlin.swarm.assembly.SwarmBackup;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A swarm node that is embedded in an application:
 * <pre>{@code
 * var config = SwarmConfig.of(NodeConfig.named("host1").dataPath("192.168.99.101"), Path.of("/var/lib/myprogram/swarm"));
 * Optional<SwarmNode> before = SwarmNode.resume(config);
 * try (SwarmNode node = before.isPresent() ? before.get() : SwarmNode.join(config, token, "192.168.99.100")) {
 *     node.swarm().createNetwork(SwarmNetworkSpec.named("backend"));                  // on a manager
 *     node.network("backend").attach(EndpointSpec.named("db").namespace("/run/netns/db"));
 * }
 * }</pre>
 *
 * <p>Thread-safe. For tests, {@link MemorySwarm} creates nodes that need no sockets.
 */
public final class SwarmNode implements AutoCloseable {
    private final EmbeddedNode node;

    /** The node's swarm membership, or null in a {@link MemorySwarm}. */
    private final @Nullable SwarmMembership membership;

    private final boolean isLiveRestore;

    SwarmNode(EmbeddedNode node, @Nullable SwarmMembership membership) {
        this(node, membership, false);
    }

    private SwarmNode(EmbeddedNode node, @Nullable SwarmMembership membership, boolean isLiveRestore) {
        this.isLiveRestore = isLiveRestore;
        this.node = node;
        this.membership = membership;
    }

    // ------------------------------------------------------------------ startup

    /**
     * Initializes a new swarm with this node as its manager. The swarm takes its address pools and its data-path port
     * from this node's configuration.
     *
     * @throws IOException if the state directory already belongs to a swarm, or the node cannot bind its ports
     */
    public static SwarmNode init(SwarmConfig config) throws IOException {
        requireNoMembership(config);
        return start(
                config,
                SwarmMembership.init(
                        config.membership(),
                        config.node().pools().ranges(),
                        config.node().port()),
                SwarmMembership::createIngressNetwork);
    }

    /**
     * Joins an existing swarm.
     *
     * @param token the join token, which determines the node's role; get it from {@link #joinToken} or
     *     {@code overlay-node swarm join-token} on a manager. A temporary node can use a
     *     {@linkplain Swarm#createToken scoped token} instead
     * @param managers manager addresses as {@code ADDRESS[:PORT]}, of which at least one must respond. The gossip port
     *     or the TLS port of any member works too
     * @throws IllegalArgumentException if the token is malformed
     * @throws IOException if the token is rejected, no manager responds, or the responding manager belongs to another
     *     swarm
     */
    public static SwarmNode join(SwarmConfig config, String token, String... managers) throws IOException {
        if (!config.isTemporary()) {
            requireNoMembership(config);
        }
        return start(config, SwarmMembership.join(config.membership(), token, addresses(managers)));
    }

    private static List<InetSocketAddress> addresses(String... managers) {
        return Arrays.stream(managers)
                .map(text -> HostPort.parse(text, SwarmConfig.MANAGER_PORT))
                .map(each -> new InetSocketAddress(each.host(), each.port()))
                .toList();
    }

    /**
     * Rejoins a swarm after its managers' addresses have changed. The node keeps its identity, role, labels and
     * addresses.
     *
     * @param managers manager addresses as {@code ADDRESS[:PORT]}, of which at least one must respond. A manager may
     *     pass its own address
     * @throws IOException if the state directory holds no swarm state, no manager of that swarm responds, or the
     *     managers do not recognize this node
     */
    public static SwarmNode rejoin(SwarmConfig config, String... managers) throws IOException {
        if (!hasMembership(config)) {
            throw new IOException(config.directory() + " holds no swarm state: join a swarm with a token");
        }
        List<InetSocketAddress> at = addresses(managers);
        return start(config, SwarmMembership.resume(config.membership()), membership -> membership.findManagers(at));
    }

    /**
     * Restarts the node from the swarm membership stored in its state directory. Returns empty if no membership is
     * stored. The node recovers its previous state even if no manager is reachable.
     */
    public static Optional<SwarmNode> resume(SwarmConfig config) throws IOException {
        return !config.isTemporary() && hasMembership(config)
                ? Optional.of(start(config, SwarmMembership.resume(config.membership())))
                : Optional.empty();
    }

    /**
     * Forces a new cluster with this node as its only manager. Use this to recover after the other managers have been
     * lost permanently. If any of them comes back, it becomes a worker.
     *
     * @throws IOException if this node was not a manager
     */
    public static SwarmNode forceNewCluster(SwarmConfig config) throws IOException {
        var _ = config.directory(); // Rejects a temporary node.
        return start(config, SwarmMembership.forceNewCluster(config.membership()));
    }

    /** Restores a swarm from a {@linkplain #backup backup}. This works on any host. */
    public static SwarmNode restore(SwarmConfig config, Path backup) throws IOException {
        requireNoMembership(config);
        return start(config, SwarmMembership.restore(config.membership(), SwarmBackup.read(backup)));
    }

    private static boolean hasMembership(SwarmConfig config) throws IOException {
        return SwarmMembership.exists(config.directory());
    }

    private static void requireNoMembership(SwarmConfig config) throws IOException {
        if (hasMembership(config)) {
            throw new IOException(config.directory()
                    + " belongs to a node that is already part of a swarm: resume that node, or leave the swarm first");
        }
    }

    /** A setup step that runs after the swarm membership is opened and before the overlay node is started. */
    private interface Preparation {
        void run(SwarmMembership membership) throws IOException;
    }

    private static SwarmNode start(SwarmConfig config, SwarmMembership membership) throws IOException {
        return start(config, membership, _ -> {});
    }

    /** Starts a swarm node with the given membership. On failure, closes all resources, including the membership. */
    private static SwarmNode start(SwarmConfig config, SwarmMembership membership, Preparation preparation)
            throws IOException {
        var started = new Resources(membership);
        try {
            preparation.run(membership);
            membership.activate();
            NodeConfig own = config.isTemporary() && config.node().port() == NodeConfig.VXLAN_PORT
                    ? config.node().port(membership.dataPathPort())
                    : config.node();
            NodeOptions options =
                    config.isTemporary() || config.options().policyFile().isPresent()
                            ? config.options()
                            : config.options().policyFile(config.directory().resolve(own.name() + ".policies"));
            OverlayNode overlay = membership.startNode(own, options, config.advertisedAddress());
            started.add(overlay::close);
            for (TaskRunner runner : config.agent().runners()) {
                if (runner instanceof NodeExtension extension && !config.isTemporary()) {
                    extension.prepare(overlay, config.directory());
                }
            }
            var node = new EmbeddedNode(membership, overlay, membership::startAgent, config.agent());
            started.add(config.isLiveRestore() ? node::closeWithoutStoppingTasks : node);
            if (!config.isTemporary()) {
                node.startExtensions(config.directory());
            }
            return new SwarmNode(node, membership, config.isLiveRestore());
        } catch (IOException | RuntimeException e) {
            try (started) {
                throw e;
            }
        }
    }

    // ------------------------------------------------------------------ operations

    /** Returns the interface for querying and managing the swarm. */
    public Swarm swarm() {
        return node.swarm();
    }

    /** Returns this node's ID in the swarm. */
    public String id() {
        return node.agent().cluster().nodeId();
    }

    /** Returns whether this node is currently a manager. */
    public boolean isManager() {
        return node.agent().isManager();
    }

    /** Returns the address of each manager that this node knows, as {@code HOST:PORT}, by node ID. */
    public Map<String, String> managers() {
        return node.agent().cluster().managers();
    }

    /** Returns the settings of the whole swarm. Requires a manager. */
    public ClusterSettings settings() throws IOException {
        return node.agent().cluster().settings();
    }

    /** Returns the underlying overlay node, with its peers, counters, traces and joined networks. */
    public OverlayNode overlay() {
        return node.node();
    }

    /**
     * Joins a swarm network and returns it. The network's services are available on this node until the network is
     * closed. If the node has already joined the network, returns the existing instance.
     *
     * @throws IllegalStateException if the swarm has no such network
     */
    public OverlayNetwork network(String name) {
        return node.network(name);
    }

    private SwarmMembership requireMembership() {
        return Optional.ofNullable(membership)
                .orElseThrow(() -> new IllegalStateException(
                        "an in-memory swarm does not support tokens, certificates, backups or leaving"));
    }

    /**
     * Returns the join token for a role. Requires a manager. Anyone who has the token can add nodes, so do not log it.
     */
    public String joinToken(SwarmRole role) throws IOException {
        return requireMembership().credentials().joinToken(role);
    }

    /**
     * Invalidates the join token for a role and returns its replacement. Nodes that have already joined are not
     * affected.
     */
    public String rotateJoinToken(SwarmRole role) throws IOException {
        return requireMembership().credentials().rotateJoinToken(role);
    }

    /** Returns the swarm's root CA certificates in PEM format: one, or two during a CA rotation. Requires a manager. */
    public List<String> rootCertificates() throws IOException {
        return requireMembership().credentials().rootCertificates();
    }

    /**
     * Starts a root CA rotation. Requires a manager. Every node automatically obtains a certificate from the new CA;
     * offline nodes do so when they reconnect. Once all nodes have new certificates, the old CA and its join tokens
     * become invalid.
     */
    public void rotateRootCa() throws IOException {
        requireMembership().credentials().rotateRoot();
    }

    /**
     * Returns the names of the nodes that have not yet obtained a new certificate during a CA rotation. Requires a
     * manager.
     */
    public List<String> uncertifiedNodes() throws IOException {
        return requireMembership().credentials().uncertified();
    }

    /**
     * Sets the validity period of newly issued node certificates, from one hour to ten years. The default is 90 days.
     * Requires a manager.
     */
    public void setCertificateLifetime(Duration lifetime) throws IOException {
        requireMembership().credentials().certificateLifetime(lifetime);
    }

    /**
     * Writes a backup of the running swarm's entire state to a new file. Requires a manager. The file is readable only
     * by its owner, because anyone who has the backup can add nodes to the swarm.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    public void backup(Path file) throws IOException {
        requireMembership().backup().write(file);
    }

    /**
     * Leaves the swarm, stops the node's tasks, releases the node's addresses and closes the node.
     *
     * @param isForced whether to leave even if this node is a manager or no manager can be notified. If the last
     *     manager leaves, the swarm is lost
     */
    public void leave(boolean isForced) throws IOException {
        SwarmMembership left = requireMembership();
        overlay().drainSockets(); // Peers drop this node's packets once it has left.
        left.leave(isForced);
        node.closeAfterLeaving();
        left.deleteKeyRing();
    }

    /**
     * Stops the node. It remains a member of the swarm, and keeps its networks and addresses. Its tasks are drained and
     * stopped, unless {@linkplain SwarmConfig#liveRestore live restore} is enabled. A {@linkplain SwarmConfig#temporary
     * temporary node} leaves the swarm instead. Idempotent.
     */
    @Override
    public void close() throws IOException {
        NodeClosing.close("swarm", isLiveRestore ? node::closeWithoutStoppingTasks : node);
    }
}
