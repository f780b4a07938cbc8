package io.dunlin.swarm;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.assembly.EmbeddedNode;
import io.dunlin.swarm.assembly.SwarmBackup;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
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
    private final EmbeddedNode node;

    /** Null in a {@link MemorySwarm}. */
    private final @Nullable SwarmMembership membership;

    SwarmNode(EmbeddedNode node, @Nullable SwarmMembership membership) {
        this.node = node;
        this.membership = membership;
    }

    // ------------------------------------------------------------------ how it begins

    /**
     * Begins a swarm with this node as its manager. Networks get their subnets from the pools of the node's configuration, and all nodes have its data-path port.
     *
     * @throws IOException if the node's directory has a swarm already, or the node cannot listen
     */
    public static SwarmNode init(SwarmConfig config) throws IOException {
        requireNone(config);
        return start(
                config,
                SwarmMembership.init(
                        config.membership(),
                        config.node().pools().ranges(),
                        config.node().port()),
                SwarmMembership::createIngressNetwork);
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
        return start(config, SwarmMembership.join(config.membership(), token, addresses(managers)));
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
        return start(config, SwarmMembership.resume(config.membership()), membership -> membership.findManagers(at));
    }

    /** Goes on in the swarm that the node's directory is of. No manager is needed for what the node had. Empty: there is none yet. */
    public static Optional<SwarmNode> resume(SwarmConfig config) throws IOException {
        return isThere(config)
                ? Optional.of(start(config, SwarmMembership.resume(config.membership())))
                : Optional.empty();
    }

    /**
     * Goes on as the only manager of the swarm: the others are lost for good, and workers if they come back.
     *
     * @throws IOException if this node was none of its managers
     */
    public static SwarmNode resumeAlone(SwarmConfig config) throws IOException {
        return start(config, SwarmMembership.forceNewCluster(config.membership()));
    }

    /** Begins again with a swarm of which a {@linkplain #backup backup} is left, on any host. */
    public static SwarmNode restore(SwarmConfig config, Path backup) throws IOException {
        requireNone(config);
        return start(config, SwarmMembership.restore(config.membership(), SwarmBackup.read(backup)));
    }

    private static boolean isThere(SwarmConfig config) throws IOException {
        return SwarmMembership.exists(config.directory());
    }

    private static void requireNone(SwarmConfig config) throws IOException {
        if (isThere(config)) {
            throw new IOException(
                    config.directory() + " is of a node that is part of a swarm: resume it, or have it leave");
        }
    }

    /** A step between opening the membership and starting the node. */
    private interface Preparation {
        void run(SwarmMembership membership) throws IOException;
    }

    private static SwarmNode start(SwarmConfig config, SwarmMembership membership) throws IOException {
        return start(config, membership, _ -> {});
    }

    /** Starts a node on the membership. If that fails, closes everything, including the membership. */
    private static SwarmNode start(SwarmConfig config, SwarmMembership membership, Preparation preparation)
            throws IOException {
        var started = new ArrayDeque<Closeable>(List.of(membership));
        try {
            preparation.run(membership);
            membership.activate();
            OverlayNode overlay = membership.startNode(config.node(), config.options(), config.reachedAt());
            started.push(overlay::close);
            var node = new EmbeddedNode(membership, overlay, membership::startAgent, config.agent());
            started.push(node);
            node.startExtensions(config.directory());
            return new SwarmNode(node, membership);
        } catch (IOException | RuntimeException e) {
            for (Closeable each : started) {
                try {
                    each.close();
                } catch (IOException second) {
                    e.addSuppressed(second);
                }
            }
            throw e;
        }
    }

    // ------------------------------------------------------------------ what it has

    /** What managers decide, and how to change it. */
    public Swarm swarm() {
        return node.swarm();
    }

    /** The node itself: its peers, counters, traces and the networks that it takes part in. */
    public OverlayNode overlay() {
        return node.node();
    }

    /**
     * Takes part in a network of the swarm, and offers its services, until the network is closed. The same network where the node takes part already.
     *
     * @throws IllegalStateException if the swarm has no such network
     */
    public OverlayNetwork network(String name) {
        return node.network(name);
    }

    private SwarmMembership requireMembership() {
        return Optional.ofNullable(membership)
                .orElseThrow(() -> new IllegalStateException(
                        "this swarm is in memory alone: it has no tokens, and no files to leave or to back up"));
    }

    /** What nodes join with, on a manager. Whoever has it can let nodes in: it is for no log. */
    public String joinToken(SwarmRole role) throws IOException {
        return requireMembership().credentials().joinToken(role);
    }

    /** Makes the token of this role worthless, and another one. Nodes that joined stay. */
    public String rotateJoinToken(SwarmRole role) throws IOException {
        return requireMembership().credentials().rotateJoinToken(role);
    }

    /** The swarm's root certificates, as PEM: one, and two while nodes get certificates of the next. On a manager. */
    public List<String> rootCertificates() throws IOException {
        return requireMembership().credentials().rootCertificates();
    }

    /**
     * Begins to replace the root, on a manager. All nodes get certificates of the next one by themselves, and those that are off when they come back. After the last one the
     * root before is trusted no more, and tokens of its time are worthless.
     */
    public void replaceRoot() throws IOException {
        requireMembership().credentials().rotateRoot();
    }

    /** The names of nodes that a replacement of the root still waits for. On a manager. */
    public List<String> uncertified() throws IOException {
        return requireMembership().credentials().uncertified();
    }

    /** Says for how long the certificates hold that nodes get from now on, an hour to ten years, on a manager. Without it 90 days. */
    public void certificateLife(Duration life) throws IOException {
        requireMembership().credentials().certificateLifetime(life);
    }

    /**
     * Keeps all that the swarm is in a new file, while it goes on, on a manager. Whoever has the file can let nodes in: its owner alone may read it.
     *
     * @throws java.nio.file.FileAlreadyExistsException if there is such a file
     */
    public void backup(Path file) throws IOException {
        requireMembership().backup().write(file);
    }

    /**
     * Leaves the swarm, and closes the node. Its addresses are free.
     *
     * @param isForced also if no manager hears of it, or if it is a manager. The last manager takes the swarm with it
     */
    public void leave(boolean isForced) throws IOException {
        SwarmMembership left = requireMembership();
        overlay().drainSockets(); // Peers drop this node's packets once it has left.
        left.leave(isForced);
        close();
        left.deleteKeyRing();
    }

    /** Ends the node. Its swarm keeps its place, its networks and its addresses. Idempotent. */
    @Override
    public void close() throws IOException {
        node.close();
    }
}
