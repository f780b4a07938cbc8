package io.dunlin.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.platform.MemoryHosts;
import io.dunlin.node.state.peers.ClusterMember;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A cluster without managers in a single JVM, for testing applications that embed {@link OverlayNode} or
 * {@code Overlay}, whose builder has the method {@code inMemory}. It needs no sockets or
 * privileges, and uses the production code for everything else.
 * <pre>{@code
 * try (var cluster = MemoryCluster.start()) {
 *     OverlayNode one = cluster.node("host1");
 *     OverlayNode two = cluster.node("host2");
 *     Endpoint db = two.network(NetworkSpec.named("backend")).attach(EndpointSpec.named("db").sockets());
 *     cluster.cutOff("host2"); // test how the application handles a partition
 *     cluster.reconnect("host2"); // and how it recovers
 * }
 * }</pre>
 *
 * <p>Endpoints need {@link EndpointSpec#sockets sockets}, or must be {@linkplain EndpointSpec#inMemory in memory}. Thread-safe.
 *
 * @since 0.8.0
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class MemoryCluster implements AutoCloseable {
    /** It need not be secret, because no packet leaves the JVM. */
    private static final String KEY = "the key of a cluster in memory..";

    private final MemoryHosts hosts = new MemoryHosts();

    @GuardedBy("this")
    private final Map<String, OverlayNode> nodes = new LinkedHashMap<>();

    private MemoryCluster() {}

    /** Creates an empty cluster. */
    public static MemoryCluster start() {
        return new MemoryCluster();
    }

    /** Starts a node with default settings. See {@link #node(NodeConfig)}. */
    public OverlayNode node(String name) throws IOException {
        return node(NodeConfig.named(name));
    }

    /**
     * Starts a node, which joins the others. The cluster replaces its data-path address, its gossip settings and its number of
     * workers. To test a restart, close a node and start one with the same name.
     *
     * @throws IllegalStateException if a node of that name is running
     */
    public OverlayNode node(NodeConfig config) throws IOException {
        return node(config, NodeOptions.DEFAULT, Profile.local());
    }

    /**
     * Starts the node of an {@code Overlay}.
     *
     * @hidden
     * @since 0.9.0
     */
    public synchronized OverlayNode node(NodeConfig config, NodeOptions options, Profile profile) throws IOException {
        nodes.values().removeIf(OverlayNode::isClosed);
        if (nodes.containsKey(config.name())) {
            throw new IllegalStateException("the cluster already has a node named " + config.name());
        }
        String address = hosts.add(config.name()).toString();
        var gossip = GossipConfig.named(config.name())
                .listen(address)
                .profile(profile)
                .encrypted(KeyRing.of(KEY.getBytes(StandardCharsets.US_ASCII)))
                .join(nodes.keySet().stream()
                        .limit(GossipConfig.MAX_SEEDS)
                        .map(each -> hosts.add(each).toString())
                        .toArray(String[]::new));
        var node = new OverlayNode(
                config.dataPath(address).workers(1).gossip(gossip), options, null, hosts.platform(), System::nanoTime);
        nodes.put(config.name(), node);
        return node;
    }

    /**
     * Partitions a node from all others, as if its cable were unplugged. It keeps running, its connections stall, and the others
     * soon declare it failed.
     *
     * @throws IllegalStateException if the cluster has no such node
     */
    public void cutOff(String name) {
        hosts.setCutOff(name, true);
    }

    /**
     * Heals the partition of {@link #cutOff(String)}, and returns at once. Names and services take a moment to converge.
     *
     * @throws IllegalStateException if the cluster has no such node
     */
    public void reconnect(String name) {
        hosts.setCutOff(name, false);
    }

    /**
     * Drops all packets between two nodes. Their connections stall, but as long as a third node reaches both, neither is
     * declared failed.
     *
     * @throws IllegalStateException if the cluster has no such node
     * @since 0.9.0
     */
    public void cutLink(String one, String other) {
        hosts.setLinkCut(one, other, true);
    }

    /**
     * Undoes {@link #cutLink}.
     *
     * @throws IllegalStateException if the cluster has no such node
     * @since 0.9.0
     */
    public void restoreLink(String one, String other) {
        hosts.setLinkCut(one, other, false);
    }

    /**
     * Stops a node as {@code kill -9} would: it sends no further packet, so it neither ends its connections nor leaves the
     * cluster. Its sockets fail, but the application's own threads keep running. The name is then free for a restart.
     *
     * @throws IllegalStateException if no node of that name is running
     * @since 0.9.0
     */
    public synchronized void kill(String name) throws IOException {
        nodes.values().removeIf(OverlayNode::isClosed);
        OverlayNode node = nodes.remove(name);
        if (node == null) {
            throw new IllegalStateException("no node " + name + " is running: the nodes are " + nodes.keySet());
        }
        boolean wasCutOff = hosts.setCutOff(name, true);
        try {
            node.parts().membership.member().ifPresent(ClusterMember::simulateCrash);
            stop(node);
        } finally {
            hosts.setCutOff(name, wasCutOff);
        }
    }

    /** Stops all nodes. It does not wait for undelivered data, because every reader stops too. */
    @Override
    public synchronized void close() throws IOException {
        try {
            MemoryHosts.closeAll(nodes.values().stream()
                    .<Closeable>map(node -> () -> stop(node))
                    .toList());
        } finally {
            nodes.clear();
        }
    }

    private static void stop(OverlayNode node) throws IOException {
        try (node) {
            node.parts().sockets.discardAll();
        }
    }
}
