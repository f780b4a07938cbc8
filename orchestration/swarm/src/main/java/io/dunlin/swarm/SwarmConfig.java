package io.dunlin.swarm;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.swarm.assembly.SwarmAgent;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of an embedded swarm node. Immutable; each setter returns a modified copy. This is a class rather
 * than a record so that settings can be added compatibly.
 *
 * <p>All settings of the {@link NodeConfig} apply, with two exceptions: the gossip settings come from the swarm, and
 * only {@link SwarmNode#init} uses the address pools.
 */
public final class SwarmConfig {
    /** The default manager port, which is the same as Docker Swarm's. */
    public static final int MANAGER_PORT = 2377;

    private final NodeConfig node;

    /** The state directory, or null for a temporary node. */
    private final @Nullable Path directory;

    private final @Nullable String advertise;
    private final HostPort listen;
    private final Consumer<String> news;
    private final List<TaskRunner> runners;
    private final boolean publishesPorts;
    private final boolean isLiveRestore;

    /** The options of the overlay node, such as the drain timeout and the buffer limit. */
    private final NodeOptions tuning;

    private SwarmConfig(
            NodeConfig node,
            @Nullable Path directory,
            @Nullable String advertise,
            HostPort listen,
            Consumer<String> news,
            List<TaskRunner> runners,
            NodeOptions tuning,
            boolean publishesPorts,
            boolean isLiveRestore) {
        if (directory == null && (!runners.isEmpty() || publishesPorts || isLiveRestore)) {
            throw new IllegalStateException("node \"" + node.name() + "\" is temporary, so it can neither run tasks nor"
                    + " publish ports: give it a state directory with SwarmConfig.of");
        }
        this.node = node;
        this.directory = directory;
        this.advertise = advertise;
        this.listen = listen;
        this.news = news;
        this.runners = List.copyOf(runners);
        this.tuning = tuning;
        this.publishesPorts = publishesPorts;
        this.isLiveRestore = isLiveRestore;
    }

    /**
     * Returns a configuration with default settings.
     *
     * @param node the overlay node's configuration, which must have a data-path address
     * @param directory a dedicated directory for the node's swarm state. If it is missing or empty, it gets
     *     owner-only permissions, because it contains private keys
     */
    public static SwarmConfig of(NodeConfig node, Path directory) {
        return create(node, Objects.requireNonNull(directory));
    }

    /**
     * Returns the configuration of a temporary node, for {@link SwarmNode#join}. Such a node has no state directory,
     * runs no tasks, and can use only attachable networks. It is a worker whatever its token. It is removed from the
     * swarm, and its addresses are released, when it is closed or after it has been unreachable for about 20 seconds.
     *
     * @param node the overlay node's configuration, which must have a data-path address. If it has the default port, the
     *     node uses the swarm's
     */
    public static SwarmConfig temporary(NodeConfig node) {
        return create(node, null);
    }

    private static SwarmConfig create(NodeConfig node, @Nullable Path directory) {
        if (node.dataPath() == null) {
            throw new IllegalArgumentException("node \"" + node.name()
                    + "\" has no data-path address: set the address at which other nodes reach it");
        }
        if (node.gossip() != null) {
            throw new IllegalArgumentException("node \"" + node.name()
                    + "\" has gossip settings: remove them, because the managers of a swarm provide them");
        }
        return new SwarmConfig(
                node,
                directory,
                null,
                new HostPort("0.0.0.0", MANAGER_PORT),
                DefaultListener.of(node.name()),
                List.of(),
                NodeOptions.DEFAULT,
                false,
                false);
    }

    /**
     * Sets the advertised address, which other nodes use to reach this host. This is needed if a router forwards the
     * node's ports from an address other than its data-path address. A worker that cannot be dialed needs none.
     */
    public SwarmConfig advertise(String address) {
        var _ = NodeOptions.DEFAULT.advertise(address); // validate early rather than when the node starts
        return new SwarmConfig(node, directory, address, listen, news, runners, tuning, publishesPorts, isLiveRestore);
    }

    /**
     * Sets the manager listen address. While this node is a manager, it accepts connections from other nodes on this
     * address.
     *
     * @param address {@code ADDRESS} or {@code ADDRESS:PORT}; the default is {@code 0.0.0.0:2377}
     */
    public SwarmConfig listen(String address) {
        return new SwarmConfig(
                node,
                directory,
                advertise,
                HostPort.parse(address, MANAGER_PORT),
                news,
                runners,
                tuning,
                publishesPorts,
                isLiveRestore);
    }

    /**
     * Sets the log listener, which receives one human-readable line for each event and may be called on any thread. It
     * replaces the default, which logs each event through SLF4J, with a level.
     */
    public SwarmConfig news(Consumer<String> lines) {
        return new SwarmConfig(
                node, directory, advertise, listen, lines, runners, tuning, publishesPorts, isLiveRestore);
    }

    /**
     * Adds the node to the routing mesh. Like {@code overlay-node}, the node then listens on all of the swarm's
     * published ports and forwards connections to service backends on any node. Ports 1024 and above require no
     * privileges. By default, an embedded node opens no published ports.
     *
     * <p>The node automatically joins the network of every service that publishes a port. Obtain those networks from
     * {@link SwarmNode#network} rather than from the overlay node. If a port cannot be opened, the node keeps retrying
     * and lists the port in its {@linkplain io.dunlin.node.OverlayNode#health health report}.
     */
    public SwarmConfig publishPorts() {
        return new SwarmConfig(node, directory, advertise, listen, news, runners, tuning, true, isLiveRestore);
    }

    /**
     * Registers a task runner. The node can then run tasks of the runner's kind for services created with
     * {@link Swarm#createService}. By default, the node runs no tasks. The class {@code TaskRunners} in the module
     * {@code io.dunlin.runners} provides runners for host programs and container images.
     */
    public SwarmConfig runs(TaskRunner runner) {
        var all = new ArrayList<>(runners);
        all.add(runner);
        return new SwarmConfig(node, directory, advertise, listen, news, all, tuning, publishesPorts, isLiveRestore);
    }

    /**
     * Enables live restore: {@link SwarmNode#close} leaves the node's tasks running, and the node adopts them when it
     * is {@linkplain SwarmNode#resume resumed}. The tasks have no overlay connectivity in the meantime. If the node
     * does not return, the managers reschedule them. By default, closing the node drains and stops its tasks.
     */
    public SwarmConfig liveRestore() {
        return new SwarmConfig(node, directory, advertise, listen, news, runners, tuning, publishesPorts, true);
    }

    /**
     * Sets all options of the overlay node, such as its gateway rules and its port policy. They replace those that were set
     * before, except for the {@linkplain #advertise(String) advertised address}. A manager always has fixed ports.
     */
    public SwarmConfig options(NodeOptions other) {
        var _ = other.reachedAt(node); // validate early rather than when the node starts
        return new SwarmConfig(node, directory, advertise, listen, news, runners, other, publishesPorts, isLiveRestore);
    }

    SwarmMembership.Settings membership() {
        return new SwarmMembership.Settings(node.name(), directory, listen, advertisedAddress(), news, tuning.links());
    }

    boolean isLiveRestore() {
        return isLiveRestore;
    }

    SwarmAgent.Settings agent() {
        return new SwarmAgent.Settings(runners, publishesPorts, news);
    }

    /** Returns the configuration of the underlying overlay node. */
    public NodeConfig node() {
        return node;
    }

    /** Returns whether this is the configuration of a {@linkplain #temporary temporary node}. */
    public boolean isTemporary() {
        return directory == null;
    }

    /**
     * Returns the directory in which the node stores its swarm state.
     *
     * @throws IllegalStateException if the node is temporary
     */
    public Path directory() {
        if (directory == null) {
            throw new IllegalStateException(
                    "node \"" + node.name() + "\" is temporary, so it has no state directory and"
                            + " can only join a swarm as a worker: use SwarmNode.join, or SwarmConfig.of");
        }
        return directory;
    }

    /** Returns the address at which other nodes reach this host. */
    String advertisedAddress() {
        return advertise == null
                ? Objects.requireNonNull(tuning.reachedAt(node)).toString()
                : advertise;
    }

    NodeOptions options() {
        return advertise == null ? tuning : tuning.advertise(advertise);
    }

    @Override
    public String toString() {
        return node + (directory == null ? ", temporary" : ", in " + directory) + ", advertised as "
                + advertisedAddress() + ", manager listening on " + listen;
    }
}
