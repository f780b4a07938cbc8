package io.dunlin.engine.tasks;

import static io.dunlin.engine.fixture.ApiClient.filters;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.ScriptedRunner;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TaskRoutesTest {
    private static final String WEB = "{'service':['web']}";
    private static final String CURRENT = "{'service':['web'],'_up-to-date':['true']}";
    private static final String RUNNING = "running/running";

    private final ScriptedRunner runner = new ScriptedRunner();
    private ApiFixture api;

    @BeforeEach
    void start() throws IOException {
        api = ApiFixture.start(runner);
        api.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    private static TaskSpec image(String name) {
        return TaskSpec.image(name).stop(null, Duration.ZERO);
    }

    private static ServiceDefinition web(TaskSpec tasks, Replicas replicas) {
        return ServiceDefinition.of(ServiceSpec.named("web").port(80))
                .network("backend")
                .tasks(tasks)
                .replicas(replicas);
    }

    private static String target(String filter) {
        return "/tasks?" + filters(filter.replace('\'', '"'));
    }

    private List<JsonNode> tasks(String filter) {
        try {
            return api.get(target(filter)).expect(200).json().valueStream().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> states(List<JsonNode> tasks) {
        return tasks.stream()
                .map(task -> task.path("DesiredState").asText() + "/"
                        + task.at("/Status/State").asText())
                .sorted()
                .toList();
    }

    /** Waits for tasks with the given "desired/actual" states, in alphabetical order. */
    private List<JsonNode> awaitStates(String filter, String... expected) {
        var last = new Object() {
            List<JsonNode> tasks = List.of();
        };
        await(() -> states(last.tasks) + " " + last.tasks, () -> {
            last.tasks = tasks(filter);
            return states(last.tasks).equals(List.of(expected));
        });
        return last.tasks;
    }

    private static List<String> texts(List<JsonNode> tasks, String pointer) {
        return tasks.stream().map(task -> task.at(pointer).asText()).sorted().toList();
    }

    @Test
    void aRunningTaskHasWhatDiscoveryNeeds() throws IOException {
        String service = api.swarm()
                .createService(web(image("nginx"), Replicas.of(1))
                        .published(PublishedPort.parse("published=18080,target=80,mode=host")))
                .id();
        JsonNode task = awaitStates(WEB, RUNNING).getFirst();
        String id = task.path("ID").asText();

        assertThat(task.path("ServiceID").asText()).isEqualTo(service);
        assertThat(task.path("NodeID").asText()).isEqualTo(api.node().id());
        assertThat(task.path("Slot").asInt()).isOne();
        assertThat(task.at("/Spec/ContainerSpec/Image").asText()).isEqualTo("nginx");
        assertThat(task.at("/Status/PortStatus/Ports/0/PublishedPort").asInt()).isEqualTo(18080);
        assertThat(task.at("/NetworksAttachments/0/Network/Spec/Name").asText()).isEqualTo("backend");
        assertThat(task.at("/NetworksAttachments/0/Addresses/0").asText()).matches("10\\.[0-9.]+/24");
        assertThat(task.at("/Status/Err").isMissingNode()).isTrue();
        for (String name : List.of(id, id.substring(0, 8), "web.1." + id)) {
            assertThat(api.get("/tasks/" + name).expect(200).json()).isEqualTo(task);
        }
        assertThat(api.get("/tasks/web").expect(404).message()).isEqualTo("task web not found");
        api.serve(api.worker("host2")).get("/tasks").expect(503);
    }

    @Test
    void filtersSelectAsInDocker() throws IOException {
        api.worker("host2");
        api.swarm().createService(web(image("nginx"), Replicas.onEveryNode()).label("stack", "shop"));
        api.swarm().createService(web(image("redis"), Replicas.of(2)).spec(ServiceSpec.named("db")));
        String id = awaitStates("{}", RUNNING, RUNNING, RUNNING, RUNNING)
                .getFirst()
                .path("ID")
                .asText();

        Map.of(
                        "{'service':['web','db','web']}",
                        4,
                        "{'label':['stack=shop']}",
                        2,
                        "{'label':['stack','other']}",
                        0,
                        "{'name':['db.2']}",
                        1,
                        "{'id':['" + id.substring(0, 10) + "']}",
                        1,
                        "{'node':['host2'],'service':{'web':true}}",
                        1,
                        "{'desired-state':['Running','accepted']}",
                        4,
                        "{'desired-state':['shutdown']}",
                        0,
                        "{'runtime':['container']}",
                        4,
                        "{'runtime':['plugin']}",
                        0)
                .forEach((filter, count) -> assertThat(tasks(filter)).as(filter).hasSize(count));
        api.get(target("{'service':['nosuch']}")).expect(404);
        api.get(target("{'node':['nosuch']}")).expect(404);
        api.get(target("{'desired-state':['happy']}")).expect(400);
        api.get(target("{'bogus':['x']}")).expect(400);
    }

    @Test
    void aTaskIsRunningOnlyWhileItCanTakeTraffic() throws IOException {
        runner.setListening(false);
        api.swarm().createService(web(image("nginx"), Replicas.of(1)));
        awaitStates(WEB, "running/starting");
        runner.setListening(true);
        awaitStates(WEB, RUNNING);

        CompletableFuture<Void> stops = runner.holdStops();
        try {
            api.swarm().updateService(null, "web", web -> web.replicas(Replicas.of(0)));
            JsonNode draining = awaitStates(WEB, "shutdown/shutdown").getFirst();
            assertThat(draining.at("/Status/Message").asText()).isEqualTo("stopping");
            assertThat(draining.has("NetworksAttachments")).isFalse();
        } finally {
            stops.complete(null);
        }
    }

    @Test
    void aTaskOnANodeThatIsDownIsNotRunning() throws IOException {
        api.worker("host2");
        api.swarm().createService(web(image("nginx"), Replicas.onEveryNode()));
        awaitStates(WEB, RUNNING, RUNNING);
        api.memory().cutOff("host2");
        awaitStates(WEB, RUNNING, "shutdown/orphaned");
        awaitStates(CURRENT, RUNNING);
    }

    @Test
    void theTasksOfARemovedStackAreListedUntilTheyHaveStopped() throws IOException {
        String stack = "{'label':['com.docker.stack.namespace=shop']}";
        TaskSpec tasks =
                image("nginx").set(TaskOption.CONTAINER_LABEL, Map.entry("com.docker.stack.namespace", "shop"));
        api.swarm().createService(web(tasks, Replicas.of(1)).label("com.docker.stack.namespace", "shop"));
        awaitStates(stack, RUNNING);
        CompletableFuture<Void> stops = runner.holdStops();
        try {
            api.swarm().removeService(null, "web");
            JsonNode task = awaitStates(stack, "remove/running").getFirst();
            assertThat(task.has("NetworksAttachments")).isFalse();
            api.get("/tasks/" + task.path("ID").asText()).expect(200);
        } finally {
            stops.complete(null);
        }
        awaitStates(stack);
    }

    @Test
    void aTaskThatCannotBePlacedIsPendingWithTheReason() throws IOException {
        api.swarm().createService(web(image("nginx"), Replicas.of(2).mostOnNode(1)));
        List<JsonNode> tasks = awaitStates(CURRENT, "running/pending", RUNNING);
        JsonNode pending =
                tasks.stream().filter(task -> !task.has("NodeID")).findFirst().orElseThrow();
        assertThat(pending.at("/Status/Err").asText()).matches("no suitable node \\(1 .+\\)");
        assertThat(texts(tasks, "/Slot")).containsExactly("1", "2");
        api.get("/tasks/" + pending.path("ID").asText()).expect(200);
    }

    @Test
    void aLongListIsComplete() throws IOException {
        api.swarm().createService(web(image("nginx"), Replicas.of(500).constraint("node.labels.zone==moon")));
        assertThat(texts(tasks(WEB), "/ID")).hasSize(500).doesNotHaveDuplicates();
    }

    @Test
    void aFailureShowsWhileTheTaskWaitsForItsRestart() throws IOException {
        api.swarm()
                .createService(web(image("exit-3").set(TaskOption.RESTART_DELAY, Duration.ofHours(1)), Replicas.of(1)));
        JsonNode task = awaitStates(CURRENT, "running/failed").getFirst();
        assertThat(task.at("/Status/Err").asText()).startsWith("task: non-zero exit (3)");
        assertThat(task.at("/Status/ContainerStatus/ExitCode").asInt()).isEqualTo(3);

        api.swarm().updateService(null, "web", web -> web.tasks(image("fixed")));
        awaitStates(CURRENT, RUNNING);
        assertThat(texts(awaitStates(WEB, RUNNING, "shutdown/failed"), "/Status/Err"))
                .containsExactly("", "task: non-zero exit (3)");
    }

    @Test
    void aGlobalUpdateListsEveryNodeFromItsStart() throws IOException {
        api.worker("host2");
        api.worker("host3");
        Replicas slow = Replicas.onEveryNode().update(UpdatePolicy.DEFAULT.delay(Duration.ofHours(1)));
        api.swarm().createService(web(image("one"), slow));
        awaitStates(CURRENT, RUNNING, RUNNING, RUNNING);

        api.swarm().updateService(null, "web", web -> web.tasks(image("two")));
        await(() -> {
            List<JsonNode> current = tasks(CURRENT);
            assertThat(texts(current, "/NodeID")).hasSize(3).doesNotHaveDuplicates();
            assertThat(texts(current, "/Spec/ContainerSpec/Image")).containsOnly("two");
            return states(current).contains(RUNNING);
        });
        awaitStates(CURRENT, "running/pending", "running/pending", RUNNING);
        awaitStates(WEB, RUNNING, RUNNING, RUNNING, "shutdown/shutdown");
    }

    @Test
    void aJobCountsItsSlotsFromZeroAndOnlyItsCurrentRun() throws IOException {
        String complete = "complete/complete";
        api.swarm().createService(web(image("exit-0"), Replicas.job(2)));
        List<JsonNode> first = awaitStates(CURRENT, complete, complete);
        assertThat(texts(first, "/Slot")).containsExactly("", "1");
        assertThat(first)
                .extracting(task -> task.path("JobIteration"))
                .containsOnly(api.get("/services/web").json().at("/JobStatus/JobIteration"));

        api.swarm().updateService(null, "web", web -> web.tasks(image("forever")));
        awaitStates(CURRENT, "complete/running", "complete/running");
        CompletableFuture<Void> stops = runner.holdStops();
        try {
            api.swarm().updateService(null, "web", web -> web.tasks(image("exit-0")));
            assertThat(states(tasks(CURRENT))).doesNotContain(complete);
        } finally {
            stops.complete(null);
        }
        List<JsonNode> third = awaitStates(CURRENT, complete, complete);
        assertThat(texts(third, "/ID")).doesNotContainAnyElementsOf(texts(first, "/ID"));
        assertThat(third)
                .extracting(task -> task.path("JobIteration"))
                .containsOnly(api.get("/services/web").json().at("/JobStatus/JobIteration"))
                .doesNotContain(first.getFirst().path("JobIteration"));
    }
}
