package io.dunlin.compatibility.upgrade;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.compatibility.BuiltRelease;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Upgrades a three-node swarm of a released version one node at a time, while a client requests a published port on the
 * nodes that are up. No request may fail, and the stored services must not change. Old and new nodes exchange no clear text.
 */
@Tag("slow")
class RollingUpgradeNamespaceTest {
    private static final int PORT = 8080;
    private static final String SERVER = " -- /usr/bin/python3 -m http.server 80";

    private static final String MARKER = "a confidential line\n";

    /** Reading the state writes a backup, so polling it continuously would slow down the nodes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS) // The nodes' logs are kept after a failure.
    private Path directory;

    private final List<SwarmHost> hosts = new ArrayList<>();
    private NamespaceLab lab;
    private SteadyClient client;
    private SwarmHost h1;
    private SwarmHost h2;
    private SwarmHost h3;
    private int servers;

    @BeforeEach
    void createHosts() throws IOException {
        Optional<String> obstacle =
                NamespaceLab.obstacle("bash", "curl", "python3", "nsenter", "unshare", "pgrep", "tcpdump");
        assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        lab = new NamespaceLab(1500);
        for (int i = 1; i <= 3; i++) {
            hosts.add(new SwarmHost(lab, directory, i));
        }
        h1 = hosts.get(0);
        h2 = hosts.get(1);
        h3 = hosts.get(2);
        Files.writeString(directory.resolve("index.html"), MARKER.repeat(1000)); // This fills packets of either MTU.
        client = new SteadyClient(lab, directory, PORT);
    }

    private void startNodes(BuiltRelease release) throws IOException {
        var released = new ArrayList<>(release.program());
        released.addAll(ClassPath.libraries());
        for (SwarmHost host : hosts) {
            host.start(released);
        }
    }

    @AfterEach
    void removeHosts() {
        if (lab != null) {
            lab.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = BuiltRelease.NEWEST)
    void aSwarmKeepsItsTasksAndStaysEncrypted(BuiltRelease release) throws IOException {
        startNodes(release);
        List<ServiceEntry> stored = createSwarm("manager", "--mode global --constraint node.hostname!=h3", 2);
        String keeper = keeperProcess();

        upgrade(h3, "KILL");
        upgrade(h1, "TERM");
        for (SwarmHost host : hosts) {
            assertThat(capture(host).contains(MARKER))
                    .as("clear text at " + host.name())
                    .isFalse();
        }
        for (SwarmHost manager : List.of(h1, h2)) {
            manager.overlayNode("secret create of-" + manager.name() + " " + directory.resolve("password"));
            await(() -> nodesWithRequests(manager).size() == 2);
        }
        upgrade(h2, "TERM");

        finish(stored);
        assertThat(keeperProcess()).isEqualTo(keeper);
    }

    /** The only manager's tasks stop with it, and must be scheduled again by the new version. */
    @ParameterizedTest
    @ValueSource(strings = BuiltRelease.NEWEST)
    void theOnlyManagerIsUpgradedBetweenItsWorkers(BuiltRelease release) throws IOException {
        startNodes(release);
        List<ServiceEntry> stored = createSwarm("worker", "--mode global", 3);

        upgrade(h2, "TERM");
        upgrade(h1, "TERM");
        await(() -> nodesWithRequests(h1).size() == 3);
        upgrade(h3, "TERM");

        finish(stored);
    }

    /** Returns the nodes whose servers have logged a request, according to a manager's {@code service logs --json}. */
    private static List<String> nodesWithRequests(SwarmHost manager) {
        try {
            JsonNode reply = new JsonMapper().readTree(manager.overlayNode("service logs --json --tail 5 web"));
            return reply.path("tasks")
                    .valueStream()
                    .filter(task -> task.path("text").asText().contains("GET /"))
                    .map(task -> task.path("node").asText())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates the swarm and its services with the released version, and returns the services as they are stored. */
    private List<ServiceEntry> createSwarm(String role, String placement, int count) throws IOException {
        servers = count;
        h1.overlayNode("swarm init --advertise-addr " + h1.address());
        Path token = Files.writeString(directory.resolve("token"), h1.overlayNode("swarm join-token --quiet " + role));
        for (SwarmHost host : List.of(h2, h3)) {
            host.overlayNode(
                    "swarm join --token-file " + token + " --advertise-addr " + host.address() + " " + h1.address());
        }
        h1.overlayNode("network create shop");
        h1.overlayNode("network create front");
        h1.overlayNode("secret create password " + Files.writeString(directory.resolve("password"), "42 ducks"));
        h1.overlayNode(
                "service create -d --name keeper --user root --network shop --constraint node.hostname==h3 --secret password -- sleep 1001");
        awaitState(state -> state.capacities().size() == 3);
        h1.overlayNode("service create -d --name web --user root --network front " + placement + " --publish " + PORT
                + ":80 --workdir " + directory + SERVER);
        awaitState(this::hasConverged);
        assertThat(running(h1.state(), "web")).doesNotHaveDuplicates();
        client.use(hosts);
        return List.copyOf(h1.state().services());
    }

    private void upgrade(SwarmHost host, String signal) throws IOException {
        client.use(hosts.stream().filter(other -> !other.equals(host)).toList());
        host.stop(signal);
        host.start(ClassPath.all());
        client.use(hosts);
        awaitState(state -> hasConverged(state)
                && state.nodes().stream()
                        .anyMatch(node -> node.name().equals(host.name())
                                && node.level() == ClusterState.NEWEST_LEVEL
                                && acceptsTasks(state, node.id())));
        assertThat(client.lost())
                .as(() -> "requests lost while upgrading " + host.name() + logs())
                .isEmpty();
    }

    private void finish(List<ServiceEntry> stored) throws IOException {
        awaitState(state -> state.nodes().stream()
                .allMatch(node -> state.description(node.id()).hostname().equals(node.name())));
        client.use(hosts);
        assertThat(h1.state().services()).containsAll(stored);
        assertThat(h3.run("cat", "/proc/" + keeperProcess() + "/root/run/secrets/password")
                        .output())
                .isEqualTo("42 ducks");
        assertThat(client.lost()).as(this::logs).isEmpty();
        System.out.println("rolling upgrade: " + client.results().size() + " requests, none lost");
    }

    /** Returns the next large packets between a host and the other nodes. */
    private String capture(SwarmHost host) throws IOException {
        Path file = directory.resolve(host.name() + ".pcap");
        String filter = "greater 1000 and not port " + PORT + " and not port 2377";
        lab.run(
                        host.name(),
                        SwarmHost.TIMEOUT,
                        "tcpdump",
                        "-Z",
                        "root",
                        "-i",
                        NamespaceLab.UNDERLAY,
                        "-c",
                        "100",
                        "-w",
                        file.toString(),
                        filter)
                .orFail();
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    private String keeperProcess() {
        return h3.run("pgrep", "-xf", "(/.*/)?sleep 1001").orFail().output().strip();
    }

    private boolean hasConverged(ClusterState state) {
        return running(state, "web").size() == servers
                && running(state, "keeper").equals(List.of("h3"))
                && state.tasks().stream().allMatch(TaskEntry::isWanted);
    }

    private static boolean acceptsTasks(ClusterState state, String node) {
        NodeCapacity capacity = state.capacities().get(node);
        return capacity != null && !capacity.kinds().isEmpty();
    }

    /** Returns the node name of each running task of a service. */
    private static List<String> running(ClusterState state, String service) {
        return state.tasks().stream()
                .filter(task -> task.isWanted() && task.phase() == TaskPhase.RUNNING)
                .filter(task ->
                        state.service(task.service()).orElseThrow().name().equals(service))
                .map(task -> state.node(task.node()).orElseThrow().name())
                .toList();
    }

    private void awaitState(Predicate<ClusterState> condition) {
        await(() -> condition.test(h1.state()));
    }

    private void await(BooleanSupplier condition) {
        Await.await(SwarmHost.TIMEOUT, () -> h1.state().tasks() + logs(), () -> {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            return condition.getAsBoolean();
        });
    }

    private String logs() {
        return hosts.stream().map(SwarmHost::log).collect(joining());
    }
}
