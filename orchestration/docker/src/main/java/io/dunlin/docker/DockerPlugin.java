package io.dunlin.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.dns.ContainerDns;
import io.dunlin.docker.dns.DockerForwarding;
import io.dunlin.docker.engine.ContainerNames;
import io.dunlin.docker.engine.Engine;
import io.dunlin.docker.engine.EngineClient;
import io.dunlin.node.OverlayNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A Docker network and IPAM plugin that attaches containers to a node's overlay networks: {@code docker network create
 * -d dunlin --ipam-driver dunlin backend}.
 */
public final class DockerPlugin implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(DockerPlugin.class);

    /** The default runtime directory, which holds the Docker daemon's socket and plugin directory. */
    public static final Path RUN = Path.of("/run");

    private static final String NETWORK = "NetworkDriver.";
    private static final String IPAM = "IpamDriver.";

    private final NetworkDriver network;
    private final IpamDriver ipam;
    private final PluginServer server;
    private final DockerNetworks networks;
    private final ContainerRestorer restorer;
    private final Containers containers;
    private final Attachments attachments;
    private final ContainerDns dns;
    private final OrphanCleaner cleaner;
    private final DockerState state;
    private final Consumer<String> log;

    /**
     * Starts listening for requests from the Docker daemon, which need not be running yet.
     *
     * @param participation joins and leaves overlay networks on behalf of the plugin
     * @param run the Docker daemon's runtime directory, which contains {@code docker.sock} and {@code docker/plugins}
     * @param state the state file, used to reattach containers that keep running while the node restarts
     * @param random a thread-safe random generator
     * @param lines receives a human-readable log line for each change; may be called from any thread
     * @throws IOException if the socket cannot be created, or the state file cannot be read
     */
    public static DockerPlugin start(
            Participation participation, Path run, Path state, RandomGenerator random, Consumer<String> lines)
            throws IOException {
        return new DockerPlugin(participation, run, state, random, lines);
    }

    private DockerPlugin(
            Participation participation, Path run, Path file, RandomGenerator random, Consumer<String> lines)
            throws IOException {
        Supervisor supervisor = Supervisor.of(participation);
        this.log = lines;
        this.state = new DockerState(file);
        var engine = new Engine(new EngineClient(run.resolve("docker.sock")));
        this.networks = new DockerNetworks(supervisor, state, engine, participation, lines);
        var forwarding = new DockerForwarding(engine, Path.of("/etc/resolv.conf"));
        this.dns = new ContainerDns(
                supervisor, System::nanoTime, new ContainerNames(engine), forwarding::bypassesNode, lines);
        this.containers = new Containers(supervisor, state, networks, engine, dns, lines);
        this.restorer = new ContainerRestorer(supervisor, state, networks, containers, engine, lines);
        this.attachments = new Attachments(state, networks, containers, random);
        this.cleaner = new OrphanCleaner(state, networks, attachments, restorer, engine, lines);
        this.network = new NetworkDriver(networks, attachments);
        this.ipam = new IpamDriver(networks, attachments, random);
        Path socket = run.resolve("docker/plugins/dunlin.sock");
        this.server = new PluginServer(supervisor, socket, this::handle, random);
        LOG.info(lines, "Docker driver dunlin is listening at " + socket);
        networks.restore();
        restorer.start();
        cleaner.start(supervisor);
    }

    private Optional<ObjectNode> handle(String call, JsonNode request) throws IOException {
        if (call.equals("Plugin.Activate")) {
            ObjectNode drivers = JsonNodeFactory.instance.objectNode();
            drivers.putArray("Implements").add("NetworkDriver").add("IpamDriver");
            return Optional.of(drivers);
        }
        if (call.startsWith(NETWORK)) {
            return network.handle(call.substring(NETWORK.length()), request);
        }
        return call.startsWith(IPAM) ? ipam.handle(call.substring(IPAM.length()), request) : Optional.empty();
    }

    /**
     * Allocates the addresses for a container that is about to start in a network. This is optional, and lets several
     * containers start sooner, because Docker requests their addresses one after another.
     *
     * @return an action to run once, when the container has started or failed to. It releases unused addresses
     * @throws IllegalStateException if the network has no free address
     * @throws IOException if the addresses cannot be allocated at the moment
     */
    public Runnable expectContainer(OverlayNetwork network) throws IOException {
        return attachments.expect(network);
    }

    /**
     * Deletes the Docker networks that the node has created for a swarm, after disconnecting their containers. Call it
     * when the node leaves that swarm, before {@link #close}: without its driver, Docker needs 45 s to remove a
     * network. Failures are logged.
     */
    public void removeStandIns() {
        cleaner.removeStandIns();
    }

    /**
     * Returns one human-readable line for each unresolved container problem. For example, if a container cannot resolve
     * the DNS names of containers on other hosts, the line says so and gives the remedy. Thread-safe; does not block.
     */
    public List<String> troubles() {
        return Stream.concat(containers.failures().stream(), cleaner.lastError().stream())
                .toList();
    }

    @Override
    public void close() {
        cleaner.close();
        restorer.close();
        dns.close();
        networks.close();
        state.close();
        try {
            server.close();
        } catch (IOException e) { // The socket file is left behind, and is replaced on the next start.
            LOG.warn(log, "cannot clean up the Docker driver: " + e.getMessage());
        }
    }
}
