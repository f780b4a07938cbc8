package io.dunlin.engine.containers;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.fixture.ApiClient;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.ScriptedRunner;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.json.Json;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a worker that runs one task. Its engine has that task's container, and then a healthy one of its own. */
@Tag("slow")
class ContainerHealthTest {
    private static final String TASK = "container-1";

    private final ScriptedRunner runner = new ScriptedRunner();
    private final CompletableFuture<Void> stops = runner.holdStops();
    private final ApiFixture api = ApiFixture.start(runner);
    private final SwarmNode node = api.worker("host2");
    private final ApiClient worker = api.serve(node);
    private volatile String state = "running";

    ContainerHealthTest() throws IOException {
        api.startEngine()
                .add("GET", "/networks", _ -> Response.json(200, Json.array()))
                .add("GET", "/containers/{id}/json", request -> {
                    ObjectNode container = Json.object().put("Id", request.parameter("id"));
                    container.putObject("State").put("Status", state);
                    return Response.json(200, container);
                })
                .add("GET", "/containers/json", request -> {
                    ArrayNode all = Json.array();
                    if (request.anyFilters().matches("health", "none")) {
                        all.addObject()
                                .put("Id", TASK)
                                .put("State", state)
                                .put("Status", "Up")
                                .putObject("Health");
                    }
                    if (request.anyFilters().matches("health", "healthy")) {
                        all.addObject().put("Id", "own").put("State", "running").put("Status", "Up (healthy)");
                    }
                    return Response.json(200, all);
                });
        api.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
        api.swarm()
                .createService(ServiceDefinition.of(ServiceSpec.named("web"))
                        .replicas(Replicas.of(1).constraint("node.role==worker"))
                        .tasks(TaskSpec.image(TASK)
                                .stop(null, Duration.ZERO)
                                .set(TaskOption.HEALTH_CMD, List.of("check"))
                                .set(TaskOption.HEALTH_INTERVAL, Duration.ofMillis(10))
                                .set(TaskOption.HEALTH_RETRIES, 2)));
        await(() -> node.swarm().containerHealth().containsKey(TASK));
    }

    @AfterEach
    void stop() throws IOException {
        stops.complete(null);
        api.close();
    }

    private JsonNode health(String container) throws IOException {
        return worker.get("/containers/" + container + "/json")
                .expect(200)
                .json()
                .at("/State/Health");
    }

    private JsonNode list(String query) throws IOException {
        return worker.get("/containers/json?" + query).expect(200).json();
    }

    private static String filter(String health) {
        return ApiClient.filters("{\"health\":[\"" + health + "\"]}");
    }

    private void probe(boolean passes, String output) {
        runner.endProbe(Optional.of(new ProbeResult(passes, output)));
        await(() -> node.swarm().containerHealth().values().stream()
                .flatMap(report -> report.probes().stream())
                .anyMatch(probe -> probe.output().equals(output)));
    }

    private void assertShown(String status, int streak, String text) throws IOException {
        ObjectNode expected = Json.object().put("Status", status).put("FailingStreak", streak);
        assertThat(((ObjectNode) health(TASK)).<JsonNode>without("Log")).isEqualTo(expected);
        assertThat(list("").at("/0/Health")).isEqualTo(expected);
        assertThat(list("").at("/0/Status").asText()).isEqualTo(text);
        assertThat(list(filter(status)).findValuesAsText("Id")).contains(TASK);
    }

    @Test
    void aContainerShowsTheStateOfItsTasksCheckAndTheLastFiveProbes() throws IOException {
        assertShown("starting", 0, "Up (health: starting)");
        assertThat(health(TASK).path("Log")).isEqualTo(Json.array());
        assertThat(health("own").isMissingNode()).isTrue();

        for (String output : List.of("a", "b", "c\n")) {
            probe(true, output);
        }
        runner.endProbe(Optional.empty());
        probe(false, "d");
        assertShown("healthy", 1, "Up (healthy)");
        probe(false, "e");
        assertShown("unhealthy", 2, "Up (unhealthy)");

        JsonNode log = health(TASK).path("Log");
        assertThat(log.findValuesAsText("ExitCode")).containsExactly("0", "0", "-1", "1", "1");
        assertThat(log.findValuesAsText("Output")).startsWith("b", "c\n").endsWith("d", "e");
        assertThat(log.at("/2/Output").asText()).contains("cannot run the health check", "no engine");
        assertThat(log.findValuesAsText("Start").stream().map(Instant::parse)).isSorted();
    }

    @Test
    void theHealthFilterSelectsTasksAndOtherContainersAlike() throws IOException {
        assertThat(list(filter("none"))).isEmpty();
        assertThat(list(filter("healthy") + "&limit=1").findValuesAsText("Id")).containsExactly("own");

        probe(true, "a");
        assertThat(list(filter("starting"))).isEmpty();
        assertThat(list(filter("healthy")).findValuesAsText("Id")).containsExactly(TASK, "own");
        assertThat(list(filter("healthy") + "&limit=1").findValuesAsText("Id")).containsExactly(TASK);

        state = "exited";
        assertShown("unhealthy", 0, "Up");
    }
}
