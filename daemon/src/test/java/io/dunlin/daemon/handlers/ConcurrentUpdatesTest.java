package io.dunlin.daemon.handlers;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.engine.assembly.EngineSocket;
import io.dunlin.engine.host.EmbeddedHost;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Availability;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends each pair of requests that update one object together: both must take effect, or one must be refused. In a swarm,
 * they go to the leader, to a follower, and to both. Without managers, changes of access rules also go to different hosts.
 */
@Tag("slow")
@Timeout(180)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class ConcurrentUpdatesTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final String NETWORK = "127.0.136.";
    private static final int FIRST_PORT = 21_000;
    private static final int ROUNDS = 4;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<Host> hosts = new ArrayList<>();
    private final List<OverlayNode> standalone = new ArrayList<>();
    private int requests;

    @TempDir
    private Path directory;

    private record Host(@Nullable SwarmNode node, Path control, Path engine) {
        SwarmNode member() {
            return Objects.requireNonNull(node);
        }

        Swarm swarm() {
            return member().swarm();
        }

        JsonNode ask(String operation, String body) throws IOException {
            return http(control, "POST /v1/" + operation, body.replace('\'', '"'));
        }

        /** Reads an object, and sends back its whole changed specification, as Docker's client does. */
        void edit(String path, Consumer<ObjectNode> change) throws IOException {
            JsonNode object = http(engine, "GET " + path, "");
            change.accept((ObjectNode) object.get("Spec"));
            http(
                    engine,
                    "POST " + path + "/update?version=" + object.at("/Version/Index"),
                    object.get("Spec").toString());
        }
    }

    /** A step of the request with the number {@code n}, which no other request has. */
    private interface Step {
        void run(Host host, int n) throws IOException;
    }

    private interface Effect {
        boolean isPresent(Host host, int n) throws IOException;
    }

    /** A kind of request. Two that set the same {@code field} are not paired, because the later one rightly wins. */
    private record Update(String name, @Nullable String field, Step prepare, Step send, Effect effect) {
        Update(String name, @Nullable String field, Step send, Effect effect) {
            this(name, field, (_, _) -> {}, send, effect);
        }
    }

    private static List<Update> ofNode() {
        Effect hasLabel = (host, n) -> host.swarm().member("m1").labels().containsKey("k" + n);
        Step addLabel = (host, n) -> host.swarm().updateLabels("m1", labels -> {
            labels.put("k" + n, "v");
            return labels;
        });
        Step activate = (host, _) -> host.swarm().setAvailability("m1", Availability.ACTIVE);
        Effect isDrained = (host, _) -> host.swarm().member("m1").availability() == Availability.DRAIN;
        return List.of(
                new Update("library label", null, addLabel, hasLabel),
                new Update(
                        "control label",
                        null,
                        (host, n) -> host.ask("update-node", "{'node':'m1','labels':{'k%d':'v'}}".formatted(n)),
                        hasLabel),
                new Update("engine label", null, (host, n) -> host.edit("/nodes/m1", label(n)), hasLabel),
                new Update(
                        "control label removal",
                        null,
                        addLabel,
                        (host, n) -> host.ask("update-node", "{'node':'m1','withoutLabels':['k%d']}".formatted(n)),
                        (host, n) -> !hasLabel.isPresent(host, n)),
                new Update(
                        "library drain",
                        "availability",
                        activate,
                        (host, _) -> host.swarm().setAvailability("m1", Availability.DRAIN),
                        isDrained),
                new Update(
                        "control drain",
                        "availability",
                        activate,
                        (host, _) -> host.ask("update-node", "{'node':'m1','availability':'drain'}"),
                        isDrained),
                new Update(
                        "engine drain",
                        "availability",
                        activate,
                        (host, _) -> host.edit("/nodes/m1", spec -> spec.put("Availability", "drain")),
                        isDrained));
    }

    private static List<Update> ofSwarmService() {
        Effect hasLabel =
                (host, n) -> host.swarm().service(null, "web").labels().containsKey("k" + n);
        var updates = new ArrayList<>(ofAnyService(""));
        updates.add(new Update(
                "library label",
                null,
                (host, n) -> host.swarm().updateService(null, "web", before -> before.label("k" + n, "v")),
                hasLabel));
        updates.add(new Update("engine label", null, (host, n) -> host.edit("/services/web", label(n)), hasLabel));
        return updates;
    }

    private static List<Update> ofAnyService(String address) {
        Step publish = (host, n) -> host.ask(
                "update-service", "{'service':'web','publishAdd':['%s%d:80']}".formatted(address, FIRST_PORT + n));
        Effect isPublished = (host, n) ->
                service(host).findValues("PublishedPort").stream().anyMatch(port -> port.asInt() == FIRST_PORT + n);
        return List.of(
                new Update("publish", null, publish, isPublished),
                new Update(
                        "unpublish",
                        null,
                        publish,
                        (host, n) -> host.ask(
                                "update-service",
                                "{'service':'web','publishRemove':['%d:80']}".formatted(FIRST_PORT + n)),
                        (host, n) -> !isPublished.isPresent(host, n)),
                ofAccessRules().getFirst());
    }

    private static List<Update> ofAccessRules() {
        Step allow = (host, n) -> host.ask("update-service", "{'service':'web','allowFromAdd':['c%dx']}".formatted(n));
        Effect isAllowed = (host, n) -> service(host).toString().contains("c" + n + "x");
        return List.of(
                new Update("allow", null, allow, isAllowed),
                new Update(
                        "disallow",
                        null,
                        allow,
                        (host, n) ->
                                host.ask("update-service", "{'service':'web','allowFromRemove':['c%dx']}".formatted(n)),
                        (host, n) -> !isAllowed.isPresent(host, n)));
    }

    private static List<Update> ofSwarm() {
        Effect hasHeartbeat =
                (host, n) -> host.member().settings().dispatcherHeartbeat().equals(heartbeat(n));
        Effect hasLifetime =
                (host, n) -> host.member().settings().certificateLifetime().equals(Duration.ofDays(n));
        return List.of(
                new Update(
                        "library heartbeat",
                        "heartbeat",
                        (host, n) -> host.swarm().setDispatcherHeartbeat(heartbeat(n)),
                        hasHeartbeat),
                new Update(
                        "engine heartbeat",
                        "heartbeat",
                        (host, n) -> host.edit(
                                "/swarm",
                                spec -> spec.withObjectProperty("Dispatcher")
                                        .put("HeartbeatPeriod", heartbeat(n).toNanos())),
                        hasHeartbeat),
                new Update(
                        "library lifetime",
                        "lifetime",
                        (host, n) -> host.member().setCertificateLifetime(Duration.ofDays(n)),
                        hasLifetime),
                new Update(
                        "engine lifetime",
                        "lifetime",
                        (host, n) -> host.edit(
                                "/swarm",
                                spec -> spec.withObjectProperty("CAConfig")
                                        .put(
                                                "NodeCertExpiry",
                                                Duration.ofDays(n).toNanos())),
                        hasLifetime));
    }

    private static List<Update> ofSecret() {
        return List.of(new Update(
                "engine label",
                null,
                (host, n) -> host.edit("/secrets/key", label(n)),
                (host, n) -> host.swarm().secret("key").labels().containsKey("k" + n)));
    }

    private static Duration heartbeat(int n) {
        return Duration.ofSeconds(5 + n);
    }

    private static Consumer<ObjectNode> label(int n) {
        return spec -> spec.withObjectProperty("Labels").put("k" + n, "v");
    }

    private static JsonNode service(Host host) throws IOException {
        return host.ask("inspect-service", "{'service':'web'}");
    }

    @TestFactory
    Stream<DynamicTest> withManagers() throws IOException {
        SwarmNode first = serve(SwarmNode.init(config(1)));
        serve(SwarmNode.join(config(2), first.joinToken(SwarmRole.MANAGER), NETWORK + 1));
        Swarm swarm = first.swarm();
        swarm.createNetwork(SwarmNetworkSpec.named("backend"));
        swarm.createSecret("key", new byte[] {1});
        swarm.createService(ServiceDefinition.of(ServiceSpec.named("web"))
                .network("backend")
                .tasks(TaskSpec.image("web"))
                .replicas(Replicas.of(0)));
        return Stream.of(
                        pairs("node", ofNode()),
                        pairs("service", ofSwarmService()),
                        pairs("swarm", ofSwarm()),
                        pairs("secret", ofSecret()))
                .flatMap(List::stream);
    }

    @TestFactory
    Stream<DynamicTest> withoutManagers() throws IOException {
        OverlayNode node = OverlayNode.start(node(3), NodeOptions.DEFAULT.policyFile(directory.resolve("policies")));
        resources.push(node);
        var host = new Host(null, control(node, Optional.empty()), directory);
        hosts.add(host);
        host.ask("create-network", "{'network':{'name':'backend'}}");
        host.ask("create-service", "{'service':{'name':'web'}}");
        return pairs("service", ofAnyService(NETWORK + "3:")).stream();
    }

    /** The first host gives the turns, so the rounds cover pairs with it and without it. */
    @TestFactory
    Stream<DynamicTest> withoutManagersOnSeveralHosts() throws IOException {
        for (int number = 4; number <= 6; number++) {
            var gossip = GossipConfig.named("m" + number)
                    .listen(NETWORK + number + ":7946")
                    .join(NETWORK + "4:7946")
                    .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
            OverlayNode node = OverlayNode.start(
                    node(number).gossip(gossip),
                    NodeOptions.DEFAULT.policyFile(directory.resolve("policies" + number)));
            resources.push(node);
            var host = new Host(null, control(node, Optional.empty()), directory);
            hosts.add(host);
            host.ask("create-network", "{'network':{'name':'backend'}}");
            host.ask("create-service", "{'service':{'name':'web'},'allowFrom':['first']}");
            standalone.add(node);
        }
        return pairs("service", ofAccessRules()).stream();
    }

    private List<DynamicTest> pairs(String object, List<Update> updates) {
        var tests = new ArrayList<DynamicTest>();
        for (Update one : updates) {
            for (Update other : updates.subList(updates.indexOf(one), updates.size())) {
                if (one.field() == null || !one.field().equals(other.field())) {
                    tests.add(dynamicTest(object + ": " + one.name() + " and " + other.name(), () -> {
                        for (int round = 0; round < ROUNDS; round++) {
                            race(List.of(one, other), List.of(host(round), host(round / 2)));
                        }
                    }));
                }
            }
        }
        return tests;
    }

    private Host host(int index) {
        return hosts.get(index % hosts.size());
    }

    private void race(List<Update> pair, List<Host> receivers) throws Exception {
        int first = requests + 1;
        requests += 2;
        for (int i = 0; i < 2; i++) {
            pair.get(i).prepare().run(host(0), first + i);
        }
        catchUp();
        var start = new CyclicBarrier(2);
        List<Callable<Boolean>> calls = Stream.of(0, 1)
                .<Callable<Boolean>>map(i -> () -> {
                    start.await();
                    return isAccepted(pair.get(i).send(), receivers.get(i), first + i);
                })
                .toList();
        var accepted = new ArrayList<Boolean>();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            for (Future<Boolean> call : threads.invokeAll(calls)) {
                accepted.add(call.get());
            }
        }
        catchUp();
        assertThat(accepted).contains(true);
        for (int i = 0; i < 2; i++) {
            assertThat(pair.get(i).effect().isPresent(host(0), first + i))
                    .as("the effect of " + pair.get(i).name())
                    .isEqualTo(accepted.get(i));
        }
    }

    /** Only a request that names a version may be refused. */
    private static boolean isAccepted(Step send, Host host, int n) {
        try {
            send.run(host, n);
            return true;
        } catch (IOException e) {
            assertThat(e).hasMessageContainingAll("?version=", "update out of sequence");
            return false;
        }
    }

    /** A manager has applied all earlier changes when one of its own returns. Without managers, all hosts must agree. */
    private void catchUp() throws IOException {
        for (Host host : hosts) {
            if (host.node() != null) {
                host.swarm().setAvailability("m2", Availability.ACTIVE);
            }
        }
        await(() -> standalone.stream()
                        .map(node -> node.networks().getFirst().policies().get("web"))
                        .distinct()
                        .count()
                <= 1);
    }

    private static NodeConfig node(int host) {
        return NodeConfig.named("m" + host)
                .dataPath(NETWORK + host)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
    }

    private SwarmConfig config(int host) {
        return SwarmConfig.of(node(host), directory.resolve("state" + host)).listen(NETWORK + host);
    }

    private SwarmNode serve(SwarmNode node) throws IOException {
        resources.push(node);
        Path engine = directory.resolve("engine" + hosts.size());
        resources.push(EngineSocket.start(new EmbeddedHost(node, null, _ -> {}), engine));
        hosts.add(new Host(
                node, control(node.overlay(), Optional.of(new SwarmControl(node.swarm(), () -> true))), engine));
        return node;
    }

    private Path control(OverlayNode node, Optional<SwarmControl> swarm) throws IOException {
        Path socket = directory.resolve("control" + hosts.size());
        resources.push(
                ControlServer.start(Supervisor.standalone(), NodeUnderControl.requests(node, false, swarm), socket));
        return socket;
    }

    private static JsonNode http(Path socket, String line, String body) throws IOException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            String request = line + " HTTP/1.1\r\nHost: node\r\nConnection: close\r\nContent-Type: application/json\r\n"
                    + "Content-Length: " + body.length() + "\r\n\r\n" + body;
            Channels.newOutputStream(channel).write(request.getBytes(UTF_8));
            String answer = new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
            if (!answer.startsWith("HTTP/1.1 200")) {
                throw new IOException(line + ": " + answer);
            }
            return JSON.readTree(answer.substring(answer.indexOf("\r\n\r\n")));
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
