package io.dunlin.swarm;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.swarm.assembly.SwarmAgent;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node of a swarm as a program wants it. Immutable; each method returns a changed copy. No record, so that it can grow.
 *
 * <p>Of the {@link NodeConfig} everything counts but its gossip, which is the swarm's, and its pools: those are for {@link SwarmNode#init} alone.
 */
public final class SwarmConfig {
    /** Where managers listen, as Docker's do. */
    public static final int MANAGER_PORT = 2377;

    private final NodeConfig node;
    private final Path directory;
    private final @Nullable String advertise;
    private final HostPort listen;
    private final Consumer<String> news;
    private final List<TaskRunner> runners;
    private final boolean publishesPorts;

    /** The options that do not follow from the other settings. */
    private final NodeOptions tuning;

    private SwarmConfig(
            NodeConfig node,
            Path directory,
            @Nullable String advertise,
            HostPort listen,
            Consumer<String> news,
            List<TaskRunner> runners,
            NodeOptions tuning,
            boolean publishesPorts) {
        this.node = node;
        this.directory = directory;
        this.advertise = advertise;
        this.listen = listen;
        this.news = news;
        this.runners = List.copyOf(runners);
        this.tuning = tuning;
        this.publishesPorts = publishesPorts;
    }

    /**
     * Describes a node.
     *
     * @param node with a data-path address
     * @param directory for what the node keeps of its swarm, and for no other files. It is made if it is missing, for its owner alone: there are keys in it
     */
    public static SwarmConfig of(NodeConfig node, Path directory) {
        if (node.dataPath() == null) {
            throw new IllegalArgumentException(
                    "node \"" + node.name() + "\" has no data-path address: give the one other nodes reach it by");
        }
        if (node.gossip() != null) {
            throw new IllegalArgumentException("node \"" + node.name()
                    + "\" has gossip settings: in a swarm they come from the managers, leave them out");
        }
        return new SwarmConfig(
                node,
                directory,
                null,
                new HostPort("0.0.0.0", MANAGER_PORT),
                _ -> {},
                List.of(),
                NodeOptions.DEFAULT,
                false);
    }

    /** Has others reach this host at another address than the data path's: a router translates one to the other. */
    public SwarmConfig advertise(String address) {
        var _ = NodeOptions.DEFAULT.advertise(address); // checked here, and not when the node starts
        return new SwarmConfig(node, directory, address, listen, news, runners, tuning, publishesPorts);
    }

    /**
     * Has the node listen here for other nodes while it is a manager.
     *
     * @param address {@code ADDRESS:PORT}, or an address alone. Default: {@code 0.0.0.0:2377}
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
                publishesPorts);
    }

    /** Hands on what happens, a line each, for people. On any thread. */
    public SwarmConfig news(Consumer<String> lines) {
        return new SwarmConfig(node, directory, advertise, listen, lines, runners, tuning, publishesPorts);
    }

    /**
     * Makes the node part of the routing mesh: it listens on every port that the swarm's services publish, and forwards the connections to their backends on
     * any node, as {@code overlay-node} does. This needs no privilege for ports from 1024. By default, an embedded node opens no published port.
     *
     * <p>The node then joins the networks of those services by itself, so get them from {@link SwarmNode#network} rather than from the overlay node. A port that
     * cannot be opened is retried, and is listed in the node's {@linkplain io.dunlin.node.OverlayNode#health health} until then.
     */
    public SwarmConfig publishPorts() {
        return new SwarmConfig(node, directory, advertise, listen, news, runners, tuning, true);
    }

    /**
     * Makes the node run tasks of the runner's kind, which {@link Swarm#createService} creates. By default, the node runs no tasks. The runners for programs
     * and container images are in the module {@code io.dunlin.runners}: see its class {@code TaskRunners}.
     */
    public SwarmConfig runs(TaskRunner runner) {
        var all = new ArrayList<>(runners);
        all.add(runner);
        return new SwarmConfig(node, directory, advertise, listen, news, all, tuning, publishesPorts);
    }

    /** Sets how long closing waits for the data of closed sockets, as {@link NodeOptions#drainTimeout(Duration)} does. */
    public SwarmConfig drainTimeout(Duration timeout) {
        return new SwarmConfig(
                node, directory, advertise, listen, news, runners, tuning.drainTimeout(timeout), publishesPorts);
    }

    /** Limits the heap that the node's TCP connections hold together, as {@link NodeOptions#bufferLimit} does. */
    public SwarmConfig bufferLimit(long bytes) {
        return new SwarmConfig(
                node, directory, advertise, listen, news, runners, tuning.bufferLimit(bytes), publishesPorts);
    }

    SwarmMembership.Settings membership() {
        return new SwarmMembership.Settings(node.name(), directory, listen, reachedAt(), news);
    }

    SwarmAgent.Settings agent() {
        return new SwarmAgent.Settings(runners, publishesPorts, news);
    }

    public NodeConfig node() {
        return node;
    }

    public Path directory() {
        return directory;
    }

    /** Where others reach this host. */
    String reachedAt() {
        return advertise == null ? Objects.requireNonNull(node.dataPath()).toString() : advertise;
    }

    NodeOptions options() {
        return advertise == null ? tuning : tuning.advertise(advertise);
    }

    @Override
    public String toString() {
        return node + ", in " + directory + ", reached at " + reachedAt() + ", manages on " + listen;
    }
}
