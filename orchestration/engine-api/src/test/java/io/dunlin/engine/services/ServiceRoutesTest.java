package io.dunlin.engine.services;

import static io.dunlin.engine.services.Services.json;
import static io.dunlin.engine.services.Services.spec;
import static io.dunlin.engine.services.Services.with;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.fixture.ApiClient;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.engine.fixture.ScriptedRunner;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ServiceRoutesTest {
    private static final String NETWORKS = "/TaskTemplate/Networks";
    private static final String PORTS = "/EndpointSpec/Ports";

    private final List<Optional<RegistryCredentials>> pulledWith = new CopyOnWriteArrayList<>();
    private Services services;

    @BeforeEach
    void start() throws IOException {
        var runner = new ScriptedRunner();
        services = new Services(new TaskRunner() {
            @Override
            public String kind() {
                return runner.kind();
            }

            @Override
            public RunningTask start(TaskOrder task) throws IOException {
                pulledWith.add(task.registryCredentials());
                return runner.start(task);
            }
        });
    }

    @AfterEach
    void stop() throws IOException {
        services.close();
    }

    private List<String> names(String filters) throws IOException {
        JsonNode list = services.api
                .get("/services?" + ApiClient.filters(json(filters).toString()))
                .expect(200)
                .json();
        return list.valueStream()
                .map(each -> each.at("/Spec/Name").asText())
                .sorted()
                .toList();
    }

    private JsonNode listed(String name) {
        try {
            return services.api
                    .get("/services?status=true")
                    .expect(200)
                    .json()
                    .valueStream()
                    .filter(each -> each.at("/Spec/Name").asText().equals(name))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitStatus(String name, int running, int desired, int completed) {
        JsonNode status = json(
                "{'RunningTasks':%d,'DesiredTasks':%d,'CompletedTasks':%d}".formatted(running, desired, completed));
        await(
                () -> listed(name).toString(),
                () -> listed(name).path("ServiceStatus").equals(status));
    }

    @Test
    void servicesAreFilteredLookedUpAndRemoved() throws IOException {
        services.create(spec("web", "/Labels", "{'tier':'front','io.dunlin.prefer-local':'true'}"));
        services.create(spec("weather", "/Mode/Global", "{}", "/Labels", "{'tier':'back'}"));
        String id = services.inspect("web").path("ID").asText();

        assertThat(names("{'name':['WE']}")).containsExactly("weather", "web");
        assertThat(names("{'id':{'" + id.substring(0, 12) + "':true}}")).containsExactly("web");
        assertThat(names("{'label':['tier','tier=back']}")).containsExactly("weather");
        assertThat(names("{'label':['io.dunlin.prefer-local=true']}")).containsExactly("web");
        assertThat(names("{'mode':['global']}")).containsExactly("weather");
        assertThat(names("{'runtime':['plugin']}")).isEmpty();
        services.api
                .get("/services?" + ApiClient.filters("{\"color\":[\"red\"]}"))
                .expect(400);
        assertThat(services.api.get("/services").json().findValue("ServiceStatus"))
                .isNull();

        assertThat(services.shown(id.substring(0, 12)).path("Name").asText()).isEqualTo("web");
        services.api.delete("/services/" + id.substring(0, 12)).expect(200);
        assertThat(services.api.delete("/services/web").expect(404).message()).isEqualTo("service web not found");
        services.api.serve(services.api.worker("host2")).get("/services").expect(503);
    }

    @Test
    void namesAreUniqueInTheWholeSwarm() throws IOException {
        services.swarm.createService("front", ServiceSpec.named("web"));
        services.post(spec("WEB", NETWORKS, "[{'Target':'back'}]")).expect(409);

        String id =
                services.swarm.createService("back", ServiceSpec.named("web")).id();
        services.post(spec("web")).expect(409);
        assertThat(services.api.get("/services/web").expect(400).message()).contains("ambiguous");
        assertThat(services.update(id, "/Labels", "{'a':'b'}").labels()).containsEntry("a", "b");

        assertThat(services.create(spec("")).spec().name()).isEqualTo("box_1");
        assertThat(services.create(spec("")).spec().name()).isEqualTo("box_2");
        assertThat(services.send("box_1", spec("other")).expect(400).message()).contains("cannot be renamed");
    }

    @Test
    void aRedeployedServiceKeepsItsTasksPortsAndVirtualIps() throws IOException {
        ObjectNode spec = spec("web", NETWORKS, "[{'Target':'front'},{'Target':'back'}]", PORTS, "[{'TargetPort':80}]");
        services.create(spec("first", PORTS, "[{'TargetPort':80}]"));
        services.create(spec);
        services.api.delete("/services/first").expect(200); // A newly assigned number would now be 30000.
        awaitStatus("web", 1, 1, 0);
        String task = services.swarm.tasks(null, "web").getFirst().id();
        JsonNode before = services.inspect("web");
        assertThat(before.at("/Spec/EndpointSpec/Ports/0").has("PublishedPort")).isFalse();
        assertThat(before.at("/Endpoint/Ports/0/PublishedPort").asInt()).isEqualTo(30001);
        assertThat(before.at("/Endpoint/VirtualIPs").findValuesAsText("NetworkID"))
                .containsExactly(services.networkId("front"), services.networkId("back"));
        assertThat(before.at("/Endpoint/VirtualIPs/0/Addr").asText()).matches("10\\.[0-9.]+/24");

        services.send("web", spec).expect(200);
        JsonNode redeployed = services.inspect("web");
        assertThat(List.of("Spec", "PreviousSpec", "Endpoint", "UpdateStatus"))
                .allSatisfy(field -> assertThat(redeployed.path(field)).isEqualTo(before.path(field)));

        services.send(
                        "web",
                        with(
                                spec,
                                NETWORKS,
                                "[{'Target':'back'},{'Target':'front'}]",
                                PORTS,
                                "[{'TargetPort':443,'PublishedPort':443},{'TargetPort':80}]",
                                "/Mode/Replicated/Replicas",
                                "2"))
                .expect(200);
        awaitStatus("web", 2, 2, 0);
        JsonNode after = services.inspect("web");
        assertThat(after.at("/Endpoint/Ports/1")).isEqualTo(before.at("/Endpoint/Ports/0"));
        assertThat(after.at("/Endpoint/VirtualIPs")).isEqualTo(before.at("/Endpoint/VirtualIPs"));
        assertThat(after.has("UpdateStatus")).isFalse();
        assertThat(services.swarm.tasks(null, "web").getFirst().id()).isEqualTo(task);
    }

    @Test
    void aForcedUpdateReplacesTheTasksOnce() throws IOException {
        services.create(spec("web", "/UpdateConfig", "{'Monitor':1000000}"));
        awaitStatus("web", 1, 1, 0);
        String task = services.swarm.tasks(null, "web").getFirst().id();

        TaskSpec forced =
                services.update("web", "/TaskTemplate/ForceUpdate", "7").tasks().orElseThrow();

        await(() -> listed("web").at("/UpdateStatus/State").asText().equals("completed"));
        assertThat(listed("web").at("/UpdateStatus/Message").asText()).isEqualTo("update completed");
        assertThat(services.swarm.tasks(null, "web"))
                .noneMatch(each -> each.id().equals(task));
        assertThat(services.shown("web").at("/TaskTemplate/ForceUpdate").asInt())
                .isEqualTo(7);
        assertThat(services.update("web").tasks()).contains(forced);
    }

    @Test
    void anUpdateNeedsTheCurrentVersionAndCanBeRolledBack() throws IOException {
        services.create(spec("web", "Env", "['COLOR=red']", "/Labels", "{'v':'1'}", PORTS, "[{'TargetPort':80}]"));
        JsonNode first = services.shown("web");
        String stale = services.updateTarget("web");
        assertThat(services.api
                        .post(stale + "&rollback=previous", first)
                        .expect(400)
                        .message())
                .contains("previous");

        services.update("web", "Env", "['COLOR=blue']", "/Labels", "{'v':'2'}", "/Mode/Replicated/Replicas", "0");

        assertThat(services.api.post(stale, first).message()).contains("update out of sequence");
        services.api.post("/services/web/update", first).expect(400);
        services.api.post(services.updateTarget("web") + "&rollback=far", first).expect(400);
        assertThat(services.inspect("web").path("PreviousSpec")).isEqualTo(first);

        services.api
                .post(services.updateTarget("web") + "&rollback=previous", "{}")
                .expect(200);

        assertThat(services.shown("web")).isEqualTo(first);
    }

    @Test
    void theListFollowsChangesByOtherClientsAndAutomaticRollbacks() throws IOException {
        services.create(
                spec("web", "/UpdateConfig", "{'FailureAction':'rollback'}", "/RollbackConfig", "{'Monitor':1000000}"));
        awaitStatus("web", 1, 1, 0);

        services.swarm.updateService(null, "web", service -> service.label("by", "java"));
        JsonNode good = listed("web").path("Spec");
        assertThat(good.path("Labels")).isEqualTo(json("{'by':'java'}"));

        services.update("web", "Image", "'exit-1'", "/Labels", "{}");
        await(
                () -> listed("web").toString(),
                () -> listed("web").at("/UpdateStatus/State").asText().equals("rollback_completed"));
        assertThat(listed("web").path("Spec")).isEqualTo(good);
        assertThat(services.api.get("/services").json()).containsExactly(services.inspect("web"));
    }

    @Test
    void theListDropsAPreviousSpecWhoseSecretHasBeenRemoved() throws IOException {
        services.create(spec("web", "Secrets", "[{'SecretName':'pw'}]", "/Mode/Replicated/Replicas", "0"));
        services.update("web", "Secrets", "[]");
        await(() -> !listed("web").at("/UpdateStatus/State").asText().equals("updating"));
        assertThat(listed("web").has("PreviousSpec")).isTrue();

        services.swarm.removeSecret("pw");

        assertThat(services.inspect("web").has("PreviousSpec")).isFalse();
        assertThat(listed("web").has("PreviousSpec")).isFalse();
    }

    @Test
    void anOlderClientKeepsTheFieldsThatItDoesNotKnow() throws IOException {
        ObjectNode known = spec("web", "Healthcheck", "{'Retries':2}", "Privileges", "{}");
        ServiceDefinition before = services.create(with(
                known,
                "Healthcheck/StartInterval",
                "1000000000",
                "OomScoreAdj",
                "5",
                "Privileges/NoNewPrivileges",
                "true"));

        services.api.post("/v1.41" + services.updateTarget("web"), known).expect(200);
        assertThat(services.definition("web").tasks()).isEqualTo(before.tasks());

        services.api.post("/v1.44" + services.updateTarget("web"), known).expect(200);
        TaskSpec tasks = services.definition("web").tasks().orElseThrow();
        assertThat(tasks.get(TaskOption.HEALTH_START_INTERVAL)).isEmpty();
        assertThat(tasks.get(TaskOption.OOM_SCORE_ADJ)).contains(5);
    }

    /** Returns the networks of a service, which include the previous ones until the old tasks are gone. */
    private List<String> networks(String service) {
        try {
            return services.swarm.service(null, service).networks().stream()
                    .map(SwarmService.Network::name)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aServiceIsOnlyInTheNetworksThatItNames() throws IOException {
        assertThat(services.create(spec("web")).network()).contains("ingress");
        assertThat(services.shown("web").at(NETWORKS)).isEmpty();
        assertThat(services.inspect("web").path("Endpoint")).isEqualTo(json("{'Spec':{}}"));

        services.update(
                "web", NETWORKS, "[{'Target':'" + services.networkId("back").substring(0, 12) + "'}]");
        await(() -> networks("web").toString(), () -> networks("web").equals(List.of("back")));
        assertThat(services.update("web", "/EndpointSpec/Mode", "'dnsrr'")
                        .spec()
                        .vips())
                .isEmpty();
        assertThat(services.update("web", "/EndpointSpec/Mode", "'vip'").spec().vips())
                .hasSize(1);

        assertThat(services.update("web", NETWORKS, "[]").network()).contains("ingress");
        assertThat(services.post(spec("db", NETWORKS, "[{'Target':'no_net'}]"))
                        .expect(404)
                        .message())
                .isEqualTo("network no_net not found");
    }

    @Test
    void aJobReportsItsIterationAndItsCompletions() throws IOException {
        services.create(spec("job", "Image", "'exit-0'", "/Mode/ReplicatedJob", "{'TotalCompletions':2}"));
        services.create(spec("sweep", "Image", "'exit-0'", "/Mode/GlobalJob", "{}"));
        awaitStatus("job", 0, 1, 2);
        awaitStatus("sweep", 0, 0, 1);
        long iteration =
                services.inspect("job").at("/JobStatus/JobIteration/Index").asLong();

        services.update("job", "/TaskTemplate/ForceUpdate", "1");

        assertThat(services.inspect("job").at("/JobStatus/JobIteration/Index").asLong())
                .isGreaterThan(iteration);
    }

    @Test
    void programsAndServicesWithoutTasksCanBeChanged() throws IOException {
        services.swarm.createService(
                ServiceDefinition.of(ServiceSpec.named("api")).network("back").tasks(TaskSpec.program("/api", "-v")));
        services.swarm.createService("back", ServiceSpec.named("manual"));

        assertThat(services.update("api", "Image", "'program:/api2'", "Env", "['A={{b']")
                        .tasks()
                        .orElseThrow()
                        .unset(TaskOption.NETWORK))
                .isEqualTo(TaskSpec.program("/api2", "-v").environment("A", "{{b"));
        services.send("api", with(services.shown("api"), "Image", "'nginx'")).expect(400);
        assertThat(services.send("api", with(services.shown("api"), "Init", "true"))
                        .expect(400)
                        .message())
                .contains("Init");

        assertThat(services.update("manual", PORTS, "[{'TargetPort':80}]").published())
                .hasSize(1);
        Reply scaled = services.send("manual", with(services.shown("manual"), "/Mode/Replicated/Replicas", "2"));
        assertThat(scaled.expect(400).message()).contains("has no swarm tasks");
    }

    private static String header(String json) {
        return "X-Registry-Auth: "
                + Base64.getUrlEncoder().encodeToString(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    /** Adds a replica in an update with the given header, and returns the credentials that its task gets. */
    private Optional<RegistryCredentials> credentialsOfNextTask(ObjectNode spec, String header) throws IOException {
        int replicas = pulledWith.size() + 1;
        ObjectNode scaled = with(spec, "/Mode/Replicated/Replicas", Integer.toString(replicas));
        services.api.send("POST", services.updateTarget("web"), scaled, header).expect(200);
        awaitStatus("web", replicas, replicas, 0);
        assertThat(pulledWith).as("no task is replaced").hasSize(replicas);
        return pulledWith.getLast();
    }

    @Test
    void registryCredentialsAreStoredKeptAndNeverShown() throws IOException {
        ObjectNode spec = spec("web", "Image", "'registry.example:5000/box'");
        var me = RegistryCredentials.of("registry.example:5000", "me", "hunter2");
        services.api
                .send("POST", "/services/create", spec, header("{'username':'me','password':'hunter2'}"))
                .expect(201);
        awaitStatus("web", 1, 1, 0);
        assertThat(pulledWith).containsExactly(Optional.of(me));

        assertThat(credentialsOfNextTask(spec, header("{}"))).contains(me);
        assertThat(credentialsOfNextTask(spec, header("{'auth':'bWU6aHVudGVyMw==','serveraddress':'other'}")))
                .contains(RegistryCredentials.of("other", "me", "hunter3"));
        assertThat(credentialsOfNextTask(spec, header("{'identitytoken':'hunter4'}")))
                .contains(new RegistryCredentials(me.server(), "", "", "hunter4"));
        assertThat(services.inspect("web").toString()).doesNotContain("hunter", "credentials");

        Reply token = services.api.send("POST", "/services/create", spec("db"), header("{'registrytoken':'hunter2'}"));
        assertThat(token.expect(400).text()).contains("registry token").doesNotContain("hunter2");
    }

    @Test
    void aMalformedRegistryHeaderIsIgnoredAsInDocker() throws IOException {
        ObjectNode spec = spec("web", "/Mode/Replicated/Replicas", "0");
        Reply created = services.api.send("POST", "/services/create", spec, "X-Registry-Auth: null");
        assertThat(created.expect(201).json().path("Warnings")).isEmpty();

        for (String bad : List.of("X-Registry-Auth: hunter2!", header("hunter2"), header("{'password':['hunter2']}"))) {
            Reply updated = services.api.send("POST", services.updateTarget("web"), spec, bad);
            assertThat(updated.expect(200).text()).contains("X-Registry-Auth").doesNotContain("hunter2");
        }
    }

    @Test
    void anUpdateThatChangesNothingAdvancesTheVersionAndKeepsThePreviousSpec() throws IOException {
        services.create(spec("web", "/Mode/Replicated/Replicas", "0"));
        ServiceDefinition updated = services.update("web", "Image", "'box:2'");
        JsonNode before = services.inspect("web");
        String staleTarget = services.updateTarget("web");

        services.update("web");
        assertThat(services.update("web").tasks()).isEqualTo(updated.tasks());

        JsonNode after = services.inspect("web");
        assertThat(after.at("/Version/Index").asLong())
                .isEqualTo(before.at("/Version/Index").asLong() + 2);
        assertThat(after.path("Spec")).isEqualTo(before.path("Spec"));
        assertThat(after.path("PreviousSpec")).isEqualTo(before.path("PreviousSpec"));
        services.api.post(staleTarget, before.path("Spec")).expect(500);
    }
}
