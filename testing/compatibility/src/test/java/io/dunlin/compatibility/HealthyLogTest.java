package io.dunlin.compatibility;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.Overlay;
import io.dunlin.swarm.MemorySwarm;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what an application's SLF4J provider receives from healthy nodes, at the usual level of INFO. */
@Tag("slow")
class HealthyLogTest {
    private static final Logger ROOT = Logger.getLogger("");
    private static final String NETWORK = "backend";

    private static final String STOPPED = "stopped routing to service web";

    @TempDir
    private Path directory;

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Runner runner = new Runner();
    private final StreamHandler handler = new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord event) {
            if (event.getLevel().intValue() >= Level.INFO.intValue()) {
                lines.add(event.getLevel() + " " + event.getSourceClassName() + " " + event.getMessage());
            }
        }
    };

    @BeforeEach
    void captureLog() {
        ROOT.addHandler(handler);
    }

    @AfterEach
    void onlyProgressWasLoggedAndOnlyByDunlin() {
        ROOT.removeHandler(handler);
        assertThat(lines).allMatch(line -> line.matches("INFO io\\.dunlin\\.([a-z]+\\.)+[A-Z][\\w$]+ .*"));
        assertThat(lines).noneMatch(line -> line.contains("microraft") || line.contains("PrintableLog"));
    }

    @Test
    void plainNodesStartRestartAndClose() throws IOException, InterruptedException {
        try (var one = plainNode(1)) {
            var network = one.network(NetworkSpec.named(NETWORK).encrypted());
            for (String name : List.of("first", "second", "third")) {
                try (var two = plainNode(2)) {
                    two.network(NetworkSpec.named(NETWORK).encrypted())
                            .attach(EndpointSpec.named(name).inMemory());
                    assertThat(network.peers().await(name, Duration.ofSeconds(30)))
                            .isPresent();
                    await(() -> two.waitsFor().isEmpty());
                }
            }
        }
        assertThat(lines).contains("INFO io.dunlin.node.state.peers.MembershipLog node n1: peers joined: n2");
    }

    @Test
    void anOverlayLogsOnlyItsStartAndItsPeers() throws IOException {
        try (var web = Overlay.named("web1")
                .service("web")
                .allowFrom("app")
                .key("k".repeat(32).getBytes(UTF_8))
                .address(address(1))
                .start()) {
            Overlay.named("app1")
                    .service("app")
                    .key("k".repeat(32).getBytes(UTF_8))
                    .join(web.joinAddress())
                    .start()
                    .close();
            await(() -> count("peers left") == 1);
        }
        assertThat(lines)
                .map(line -> line.replaceAll("^INFO [a-z.]+| at .*", ""))
                .containsExactlyInAnyOrder(
                        "Member node web1: started",
                        "Member node app1: started",
                        "MembershipLog node web1: peers joined: app1",
                        "MembershipLog node app1: peers joined: web1",
                        "MembershipLog node web1: peers left: app1");
        assertThat(count("in network overlay (encrypted with ")).isEqualTo(2);
    }

    @Test
    void anOverlayInASwarmLogsOnlyItsStartAndItsPeers() throws IOException {
        assumePackaged();
        try (var manager = SwarmNode.init(config(1))) {
            manager.swarm().createNetwork(SwarmNetworkSpec.named(NETWORK).encrypted());
            manager.swarm().createService(NETWORK, ServiceSpec.named("web"));
            Overlay.named("web1")
                    .service("web")
                    .token(manager.joinToken(SwarmRole.WORKER))
                    .address(address(2))
                    .join(address(1))
                    .start()
                    .close();
        }
        assertThat(lines)
                .filteredOn(line -> !line.contains("node n1: "))
                .map(line -> line.replaceAll("^INFO [a-z.]+| node .*", ""))
                .as(lines::toString)
                .containsExactlyInAnyOrder("Member", "MembershipLog");
    }

    @Test
    void aMemorySwarmUpdatesAService() throws IOException {
        try (var swarm = MemorySwarm.start().runs(runner)) {
            SwarmNode manager = swarm.manager("n1");
            swarm.worker("n2");
            createAndUpdateService(manager.swarm(), 2);
        }
        assertThat(lines).noneMatch(line -> line.contains("is removed") || line.contains(STOPPED));
    }

    @Test
    void onlyTheRemovalOfAServiceIsLoggedAsOne() throws IOException {
        try (var swarm = MemorySwarm.start()) {
            SwarmNode node = swarm.manager("n1");
            node.swarm().createNetwork(SwarmNetworkSpec.named(NETWORK));
            node.network(NETWORK).attach(EndpointSpec.named("client").inMemory());
            node.swarm().createService(NETWORK, ServiceSpec.named("web"));
            await(() -> count("service web: ") == 1);
            node.swarm()
                    .updateService(NETWORK, "web", old -> old.spec(old.spec().preferLocal()));
            await(() -> count("service web: ") == 2);
            assertThat(count(STOPPED)).isZero();

            node.swarm().removeService(NETWORK, "web");
            await(() -> count("node n1: " + STOPPED) == 1);
        }
    }

    @Test
    void aSwarmUpdatesAServiceAndRestartsAndRemovesNodes() throws IOException {
        assumePackaged();
        try (var first = SwarmNode.init(config(1));
                var _ = join(first, 2, SwarmRole.MANAGER);
                var _ = join(first, 3, SwarmRole.MANAGER)) {
            try (var _ = join(first, 4, SwarmRole.WORKER)) {
                createAndUpdateService(first.swarm(), 4);
            }
            try (var restarted = SwarmNode.resume(config(4)).orElseThrow()) {
                await(() -> restarted.overlay().peers().all().size() == 3
                        && restarted.overlay().waitsFor().isEmpty());
            }
            first.swarm().remove("n4", true);
            try (var added = join(first, 5, SwarmRole.WORKER)) {
                await(() -> added.overlay().peers().all().size() == 3
                        && added.overlay().waitsFor().isEmpty());
            }
        }
        assertThat(lines).noneMatch(line -> line.contains("is removed") || line.contains(STOPPED));
    }

    private static void assumePackaged() {
        assumeTrue(
                ClassLoader.getSystemResource("io/dunlin/cluster/microraft/RaftNode.class") != null,
                "only the jar of the module cluster redirects MicroRaft's log: run mvn package");
    }

    private void createAndUpdateService(Swarm swarm, int replicas) throws IOException {
        swarm.createNetwork(SwarmNetworkSpec.named(NETWORK).encrypted());
        swarm.createService(ServiceDefinition.of(ServiceSpec.named("web"))
                .network(NETWORK)
                .tasks(TaskSpec.of("test", "v1"))
                .replicas(Replicas.of(replicas)));
        await(() -> runner.running.size() == replicas);
        swarm.updateTasks(NETWORK, "web", TaskSpec.of("test", "v2"), Replicas.of(replicas));
        await(() -> runner.running.stream().filter("v2"::equals).count() == replicas);
        assertThat(lines).anyMatch(line -> line.contains("LocalTasks node n2: running a task of service web"));
    }

    private long count(String text) {
        return lines.stream().filter(line -> line.contains(text)).count();
    }

    private static String address(int host) {
        return "127.0.244." + host;
    }

    private static NodeConfig nodeConfig(int host) {
        return NodeConfig.named("n" + host).dataPath(address(host)).underlayMtu(1500);
    }

    private static OverlayNode plainNode(int host) throws IOException {
        var gossip = GossipConfig.named("n" + host)
                .listen(address(host))
                .join(address(1))
                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
        return OverlayNode.start(nodeConfig(host).gossip(gossip));
    }

    private SwarmConfig config(int host) {
        return SwarmConfig.of(nodeConfig(host), directory.resolve("n" + host))
                .listen(address(host))
                .runs(runner);
    }

    private SwarmNode join(SwarmNode manager, int host, SwarmRole role) throws IOException {
        return SwarmNode.join(config(host), manager.joinToken(role), address(1));
    }

    /** Runs tasks that only attach an endpoint. */
    private static final class Runner implements TaskRunner {
        /** The command of each running task. */
        final List<String> running = new CopyOnWriteArrayList<>();

        @Override
        public String kind() {
            return "test";
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            Endpoint endpoint =
                    task.network().attach(EndpointSpec.named(task.name()).inMemory());
            String command = task.spec().command().getFirst();
            var exitCode = new CompletableFuture<Integer>();
            running.add(command);
            return new RunningTask() {
                @Override
                public String endpoint() {
                    return task.name();
                }

                @Override
                public CompletableFuture<Integer> ended() {
                    return exitCode;
                }

                @Override
                public void end(Duration grace) throws IOException {
                    endpoint.close();
                    if (exitCode.complete(0)) {
                        running.remove(command);
                    }
                }
            };
        }
    }
}
