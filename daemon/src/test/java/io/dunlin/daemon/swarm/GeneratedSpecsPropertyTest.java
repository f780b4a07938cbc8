package io.dunlin.daemon.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Role;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.api.reply.ReplyJson;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.desired.PlanRules;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.manage.ManagedSwarm;
import io.dunlin.swarm.scheduler.Observed;
import io.dunlin.swarm.scheduler.plan.TaskPlanner;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.service.stored.ProgressCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends generated specifications through the control socket to an in-memory swarm of a manager and a worker. Each is refused in a way that leaves no
 * trace, or can afterwards be listed, scheduled, reloaded and removed. The name of a failing test shows its seed, and {@code -Ddunlin.seeds=N} runs more.
 */
@Timeout(120)
@Tag("slow")
class GeneratedSpecsPropertyTest {
    private static final int REQUESTS = 250;

    /** Escapes, because UTF-8 cannot carry half of a surrogate pair. */
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private final Host host = Host.of(Clock.systemUTC(), new SecureRandom());

    @TempDir
    private Path directory;

    private MemoryMember manager;
    private MemoryMember worker;
    private Swarm swarm;
    private ControlServer server;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("dunlin.seeds", 2));
    }

    @BeforeEach
    void start() throws IOException {
        var managers = new MemoryManagers(host, IpamConfig.defaults(), NodeConfig.VXLAN_PORT);
        var platform = new MemoryPlatform((_, _) -> true);
        manager = new MemoryMember(managers, platform, host, "manager", "198.18.0.1", Role.MANAGER);
        worker = new MemoryMember(managers, platform, host, "worker", "198.18.0.2", Role.WORKER);
        swarm = new ManagedSwarm(
                manager.part, host, manager.node, NodeLiveness.of(manager.part, host, manager.node), Map::of);
        swarm.createNetwork(SwarmNetworkSpec.named("backend").subnet("10.0.0.0/22"));
        swarm.createSecret("known", new byte[] {1});
        RouteTable routes =
                NodeUnderControl.requests(manager.node, false, Optional.of(new SwarmControl(swarm, () -> true)));
        server = ControlServer.start(Supervisor.standalone(), routes, directory.resolve("s"));
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        worker.close();
        manager.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void whatIsAcceptedCanBeListedScheduledReloadedAndRemoved(long seed) throws IOException {
        var generator = new GeneratedRequests(seed);
        var services = new ArrayList<String>();
        int accepted = 0;
        for (int i = 0; i < REQUESTS; i++) {
            ObjectNode request = generator.next(services);
            List<Object> before = desiredState();
            if (send(request).has("error")) {
                boolean isSingleChange = !request.has("publishAdd") && !request.has("rollback");
                assertThat(!isSingleChange || desiredState().equals(before))
                        .as("refused, yet committed: %s", request)
                        .isTrue();
            } else {
                accepted++;
                request.path("service").path("name").asOptional().ifPresent(name -> services.add(name.asText()));
            }
        }
        assertThat(accepted).as("the generator reaches both outcomes").isBetween(REQUESTS / 5, REQUESTS * 4 / 5);

        assertListed(services);
        assertNodesCanApplyEverything();
        assertScheduled("first");
        assertReloaded();
        manager.restartScheduler();
        assertScheduled("second");
        removeEverything();
        assertThat(manager.troubles()).isEmpty();
        assertThat(worker.troubles()).isEmpty();
    }

    /** Returns the answer, which is a result or a refusal but never a failure of the node. */
    private JsonNode send(ObjectNode request) throws IOException {
        String body = JSON.writeValueAsString(request);
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("s")))) {
            String head = "POST /v1/" + request.path("ask").asText() + " HTTP/1.1\r\nContent-Length: " + body.length();
            Channels.newOutputStream(channel).write((head + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
            String answer = new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
            assertThat(answer)
                    .as("answer to %s", body)
                    .matches("(?s)HTTP/1.1 [24]00 .*")
                    .doesNotContain(GeneratedRequests.PASSWORD);
            return JSON.readTree(answer.substring(answer.indexOf("\r\n\r\n")));
        }
    }

    private JsonNode require(String ask, String field, String name) throws IOException {
        ObjectNode request = JSON.createObjectNode().put("ask", ask);
        JsonNode answer = send(field.isEmpty() ? request : request.put(field, name));
        assertThat(answer.has("error")).as("%s %s: %s", ask, name, answer).isFalse();
        return answer;
    }

    private <T> T read(Function<ClusterState, T> question) {
        try {
            return manager.part.requireManager().read(question);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Object> desiredState() {
        return read(GeneratedSpecsPropertyTest::desiredState);
    }

    private static List<Object> desiredState(ClusterState state) {
        return List.of(
                // The scheduler records its progress, and releases the networks of stopped tasks, at any time.
                state.services().stream()
                        .map(each -> ProgressCodec.omit(each)
                                .attachments(each.attachments().subList(0, 1)))
                        .toList(),
                List.copyOf(state.networks()),
                List.copyOf(state.nodes()),
                List.copyOf(state.secrets().all()));
    }

    private void assertListed(List<String> names) throws IOException {
        ServicesReply listed = ReplyJson.MAPPER.treeToValue(require("services", "", ""), ServicesReply.class);
        assertThat(listed.services()).map(ServicesReply.Service::name).containsExactlyInAnyOrderElementsOf(names);
        assertThat(listed.services())
                .map(ServicesReply.Service::health)
                .filteredOn(Objects::nonNull)
                .as("the command line parses each health check again to print it")
                .allSatisfy(health -> assertThat(HealthCheck.parse(health.check())
                                .interval(Duration.ofMillis(health.intervalMillis()))
                                .timeout(Duration.ofMillis(health.timeoutMillis()))
                                .retries(health.retries()))
                        .isNotNull());
        for (SwarmService service : swarm.services()) {
            assertThat(service.error()).isEmpty();
            if (service.tasks().isPresent()) {
                require("tasks", "service", service.spec().name());
            }
        }
        require("secrets", "", "");
    }

    private void assertNodesCanApplyEverything() throws IOException {
        var empty =
                new PlanRules(NodeFile.parse("node.yaml", "{node: n, dataPath: {address: 192.0.2.1}}")).initialState();
        var _ = empty.withSwarmServices(worker.services.services());
        for (SwarmNetwork network : swarm.networks()) {
            if (!network.name().equals("backend") && network.underlayMtu() <= worker.node.underlayMtu()) {
                try (OverlayNetwork joined = worker.node.network(NetworkSpec.named(network.name()))) {
                    assertThat(joined.vni().value()).isEqualTo(network.vni());
                }
            }
        }
    }

    /** An ordinary service gets its tasks beside all the odd ones. */
    private void assertScheduled(String name) throws IOException {
        JsonNode created = send((ObjectNode) JSON.readTree("""
                {"ask":"create-service","network":"backend","service":{"name":"%s"},
                 "tasks":{"program":["/bin/api"],"replicas":2,"stopGrace":"0s"}}""".formatted(name)));
        String id = swarm.service(null, name).id();
        assertThat(created.has("error")).isFalse();
        await(() -> read(state -> state.tasks().stream()
                        .filter(task -> task.service().equals(id) && task.isRunning())
                        .count())
                == 2);
        assertThat(manager.troubles()).isEmpty();
    }

    /** A restarted manager has only the bytes of its state. */
    private void assertReloaded() {
        ClusterState reloaded = ClusterState.read(read(ClusterState::toBytes));
        assertThat(desiredState(reloaded)).isEqualTo(desiredState());
        assertThat(TaskPlanner.plan(reloaded, new Observed(Set.of()), new ParsedServices(), () -> "id", 0)
                        .errors())
                .isEmpty();
    }

    private void removeEverything() throws IOException {
        for (SwarmService service : swarm.services()) {
            require("remove-service", "service", service.spec().name());
        }
        await(() -> read(state -> state.tasks().isEmpty()));
        for (var secret : swarm.secrets()) {
            require("remove-secret", "secret", secret.name());
        }
        for (SwarmNetwork network : swarm.networks()) {
            send(JSON.createObjectNode()
                    .put("ask", "remove-network")
                    .put("network", network.name())
                    .put("force", true));
        }
        assertThat(swarm.networks()).isEmpty();
    }
}
