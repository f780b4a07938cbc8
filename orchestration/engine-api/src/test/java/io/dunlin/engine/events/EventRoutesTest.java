package io.dunlin.engine.events;

import static io.dunlin.engine.fixture.ApiClient.filters;
import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Connection;
import io.dunlin.engine.host.EmbeddedHost;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.DockerTime;
import io.dunlin.engine.json.Json;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.MemorySwarm;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.TaskSpec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EventRoutesTest {
    private static final byte[] CONTENT = {1};

    private final List<ObjectNode> enginePast = new CopyOnWriteArrayList<>();
    private final BlockingQueue<ObjectNode> engineLive = new LinkedBlockingQueue<>();
    private ApiFixture api;

    @BeforeEach
    void start() throws IOException {
        api = ApiFixture.start();
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    /** Starts an engine that answers a request for a finished period from the past, and any other with live events. */
    private void startEngine() throws IOException {
        api.startEngine(new Router()
                .add(
                        "GET",
                        "/events",
                        request -> Response.stream("application/json", out -> {
                            if (request.query("until")
                                    .map(DockerTime::parseUnix)
                                    .filter(Instant.now()::isAfter)
                                    .isPresent()) {
                                for (ObjectNode event : enginePast) {
                                    out.write(Json.line(event));
                                }
                                return;
                            }
                            while (true) {
                                out.write(Json.line(engineLive.take()));
                            }
                        })));
    }

    private static ObjectNode local(String type, String action, Map<String, String> attributes) {
        ObjectNode event = Json.object().put("Type", type).put("Action", action);
        event.putObject("Actor").put("ID", "0123").set("Attributes", Json.object(attributes));
        return event.put("scope", "local").put("timeNano", ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()));
    }

    private static ObjectNode started(String container) {
        return local("container", "start", Map.of("name", container));
    }

    private static String unix(Instant time) {
        return time.getEpochSecond() + "."
                + String.valueOf(1_000_000_000L + time.getNano()).substring(1);
    }

    private static String next(Connection events) throws IOException {
        return describe(events.readJson());
    }

    private static String describe(JsonNode event) {
        return event.path("Type").asText() + " " + event.path("Action").asText() + " "
                + event.at("/Actor/Attributes/name").asText();
    }

    private List<String> past(String query) throws IOException {
        var events = new ArrayList<String>();
        for (String line : api.get("/events?until=" + unix(Instant.now()) + "&" + query)
                .expect(200)
                .text()
                .lines()
                .toList()) {
            events.add(describe(Json.parseAnswer(line.getBytes(UTF_8))));
        }
        return events;
    }

    /** Creates a secret, and returns once its event has been published. */
    private void createSecret(String name) throws IOException {
        try (Connection events = api.stream("/events?" + filters("{\"scope\":[\"swarm\"]}"))) {
            api.swarm().createSecret(name, CONTENT);
            String event;
            do {
                event = next(events);
            } while (!event.equals("secret create " + name));
        }
    }

    @Test
    void anEventHasDockersFields() throws IOException {
        try (Connection events = api.stream("/events")) {
            String id = api.swarm()
                    .createService(ServiceDefinition.of(ServiceSpec.named("web"))
                            .tasks(TaskSpec.image("nginx"))
                            .replicas(Replicas.of(1)))
                    .id();
            api.swarm().updateService(null, "web", web -> web.replicas(Replicas.of(3)));

            assertThat(next(events)).isEqualTo("service create web");
            assertThat(events.readLine())
                    .matches(
                            "\\Q{'Type':'service','Action':'update','Actor':{'ID':'%s','Attributes':{'name':'web','replicas.new':'3','replicas.old':'1'}},'scope':'swarm',\\E'time':([0-9]+),'timeNano':\\1[0-9]{9}}"
                                    .formatted(id)
                                    .replace('\'', '"'));
        }
    }

    @Test
    void timesAndFiltersSelectPastEvents() throws IOException {
        createSecret("alpha");
        Instant between = Instant.now();
        api.swarm().createConfig("alpine", CONTENT, Map.of());
        api.swarm().removeSecret("alpha");
        createSecret("beta");

        assertThat(past("since=" + unix(between)))
                .containsExactly("config create alpine", "secret remove alpha", "secret create beta");
        assertThat(past(filters("{\"type\":[\"secret\"],\"event\":[\"create\"]}")))
                .containsExactly("secret create alpha", "secret create beta");
        assertThat(past(filters("{\"secret\":[\"alph\"]}")))
                .containsExactly("secret create alpha", "secret remove alpha");
        assertThat(past(filters("{\"label\":[\"name=beta\"]}"))).containsExactly("secret create beta");
        assertThat(past(filters("{\"label\":[\"name=beta\"],\"color\":[\"red\"]}")))
                .containsExactly("secret create beta");
        assertThat(past(filters("{\"scope\":[\"local\"]}"))).isEmpty();
        assertThat(past(filters("{\"container\":[\"web\"]}"))).isEmpty();
        assertThat(api.get("/events?since=" + unix(Instant.now()) + "&until="
                                + unix(Instant.now().plusMillis(300)))
                        .expect(200)
                        .text())
                .isEmpty();
        api.get("/events?since=2&until=1").expect(400);
        api.get("/events?since=soon").expect(400);
    }

    @Test
    void eventsBeforeTheFirstConnectionAreRemembered() throws IOException {
        api.swarm().createSecret("early", CONTENT);
        createSecret("late");
        assertThat(past("since=0")).containsSubsequence("secret create early", "secret create late");
    }

    @Test
    void anEngineThatDoesNotAnswerCutsTheStreamOff() throws IOException {
        api.startEngine();
        api.engine().handleRaw("/events", (_, _, connection) -> connection.close());

        assertThatIOException().isThrownBy(() -> past("since=0"));
        assertThat(api.log()).anyMatch(line -> line.contains("did not answer"));
    }

    @Test
    void aSocketThatNothingListensOnIsNoEngine() throws IOException {
        try (var stale = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            stale.bind(UnixDomainSocketAddress.of(api.engineSocket()));
        }
        try {
            createSecret("one");
            assertThat(past("since=0")).contains("secret create one");
        } finally {
            Files.delete(api.engineSocket());
        }
    }

    @Test
    void onlyTheLatestEventsAreRemembered() throws IOException {
        createSecret("old");
        for (int i = 1; i < SwarmEvents.MAX_REMEMBERED; i++) {
            api.swarm().setLabels("self", Map.of("round", Integer.toString(i)));
        }
        createSecret("new");
        assertThat(past("since=0"))
                .hasSize(SwarmEvents.MAX_REMEMBERED)
                .endsWith("secret create new")
                .doesNotContain("secret create old");
    }

    @Test
    void theEnginesEventsAreMergedAndItsEndIsVisible() throws IOException {
        startEngine();
        enginePast.add(started("one"));
        createSecret("two");
        enginePast.add(local("network", "create", Map.of("name", "dunlin-backend", "type", "dunlin")));
        enginePast.add(started("of-its-own-swarm").put("scope", "swarm"));
        enginePast.add(started("three"));
        createSecret("four");

        try (Connection events = api.stream("/events?since=1");
                Connection swarmOnly = api.stream("/events?" + filters("{\"type\":[\"secret\"]}"))) {
            assertThat(List.of(next(events), next(events), next(events), next(events)))
                    .containsExactly(
                            "container start one", "secret create two", "container start three", "secret create four");
            ObjectNode live = started("five");
            engineLive.add(live);
            assertThat(events.readLine()).isEqualTo(live.toString());

            api.stopEngine();
            assertThatIOException().isThrownBy(events::readLine);
            api.swarm().createSecret("six", CONTENT);
            assertThat(next(swarmOnly)).isEqualTo("secret create six");
        }
    }

    @Test
    void anEngineThatStartsLaterIsPickedUp() throws IOException {
        try (Connection events =
                api.stream("/v1.41/events?" + filters("{\"container\":[\"web\"],\"scope\":[\"local\"]}"))) {
            engineLive.add(started("web"));
            startEngine();
            assertThat(next(events)).isEqualTo("container start web");
            assertThat(api.engine().requests())
                    .singleElement()
                    .asString()
                    .contains("/v1.41/events", "container", "since=")
                    .doesNotContain("scope");
        }
    }

    @Test
    void aStreamThatIsOlderThanTheSwarmGetsItsEvents() throws IOException {
        var swarm = new AtomicReference<Optional<Swarm>>(Optional.empty());
        var listeners = new ArrayList<Runnable>();
        var embedded = new EmbeddedHost(api.node(), null, _ -> {});
        var host = (EngineHost) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {EngineHost.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "swarm" -> swarm.get();
                    case "onSwarmChange" -> listeners.add((Runnable) arguments[0]);
                    default -> method.invoke(embedded, arguments);
                });
        try (Connection events = api.serve(host).stream("/events");
                var memory = MemorySwarm.start()) {
            Swarm created = memory.manager("fresh").swarm();
            swarm.set(Optional.of(created));
            listeners.forEach(Runnable::run);
            created.createSecret("first", CONTENT);
            assertThat(List.of(next(events), next(events), next(events)))
                    .containsExactly("node create fresh", "network create ingress", "secret create first");

            // Events may be missed while a node restarts, and the client must be able to tell.
            swarm.set(Optional.empty());
            listeners.forEach(Runnable::run);
            swarm.set(Optional.of(created));
            listeners.forEach(Runnable::run);
            assertThatIOException().isThrownBy(events::readLine);
        }
    }

    @Tag("slow")
    @Test
    void ofAHundredClientsTheOneThatNeverReadsIsDisconnectedAndTheOthersMissNothing() throws IOException {
        var readers = new ArrayList<Connection>();
        try (Connection stalled = api.stream("/events")) {
            while (readers.size() < 99) {
                readers.add(api.stream("/events"));
            }
            // Twice the limit overflows it, whatever the socket's own buffer holds.
            int batch = 250;
            int sent = 0;
            for (long bytes = 0; bytes < 2 * Backlog.MAX_BYTES; sent += batch) {
                for (int i = sent; i < sent + batch; i++) {
                    api.swarm().createSecret(name(i), CONTENT);
                    api.swarm().removeSecret(name(i));
                }
                byte[] expected = readAndCheck(readers.getFirst(), sent, batch);
                for (Connection reader : readers.subList(1, readers.size())) {
                    assertThat(Arrays.equals(reader.body().readNBytes(expected.length), expected))
                            .isTrue();
                }
                bytes += expected.length;
            }

            await(() -> api.log().stream().anyMatch(line -> line.contains("disconnected a client of /events")));
            var received = new ArrayList<String>();
            assertThatIOException().isThrownBy(() -> {
                while (true) {
                    received.add(next(stalled));
                }
            });
            assertThat(received).isNotEmpty().hasSizeLessThan(2 * sent);
            for (int i = 0; i < received.size(); i++) {
                assertThat(received.get(i)).isEqualTo((i % 2 == 0 ? "secret create " : "secret remove ") + name(i / 2));
            }
        } finally {
            for (Connection reader : readers) {
                reader.close();
            }
        }
    }

    private static String name(int number) {
        return "s".repeat(50) + number;
    }

    private static byte[] readAndCheck(Connection events, int first, int count) throws IOException {
        var all = new ByteArrayOutputStream();
        for (int i = first; i < first + count; i++) {
            for (String action : List.of("create", "remove")) {
                JsonNode event = events.readJson();
                assertThat(describe(event)).isEqualTo("secret " + action + " " + name(i));
                all.write(Json.line(event));
            }
        }
        return all.toByteArray();
    }
}
