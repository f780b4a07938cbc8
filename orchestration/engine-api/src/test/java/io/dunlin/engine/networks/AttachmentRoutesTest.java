package io.dunlin.engine.networks;

import static io.dunlin.engine.networks.EngineNetworks.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.fixture.ApiClient;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.SwarmNetworkSpec;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a worker that has joined no network. Its engine answers with the request that it has received. */
@Timeout(120)
@Tag("slow")
class AttachmentRoutesTest {
    private final ApiFixture api;
    private final ApiClient worker;
    private final Router engine;
    private final EngineNetworks networks;
    private final String id;

    AttachmentRoutesTest() throws IOException {
        api = ApiFixture.start();
        worker = api.serve(api.worker("host2"));
        engine = api.startEngine();
        networks = new EngineNetworks(engine);
        id = api.swarm().createNetwork(SwarmNetworkSpec.named("open")).id();
        api.swarm().createNetwork(SwarmNetworkSpec.named("closed").notAttachable());
        for (String path : List.of("/containers/create", "/networks/{id}/connect", "/networks/{id}/disconnect")) {
            engine.add(
                    "POST",
                    path,
                    request -> Response.json(
                            200,
                            request.json().tree().put("Target", request.target().unversioned())));
        }
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    private JsonNode post(String target, String body) throws IOException {
        return worker.post(target, json(body)).expect(200).json();
    }

    @Test
    void aStandInIsCreatedOnceAndTakesTheNetworksPlace() throws IOException {
        String request = "{'Image':'box','hostconfig':{'%s':'%s','Memory':9007199254740993},"
                + "'NetworkingConfig':{'EndpointsConfig':{'%2$s':{'Aliases':['db']},'bridge':{}}}}";
        JsonNode expected =
                json(request.formatted("NetworkMode", "dunlin-open")).put("Target", "/containers/create?name=web");

        for (String term : List.of("open", id)) {
            assertThat(post("/containers/create?name=web", request.formatted("networkmode", term)))
                    .isEqualTo(expected);
        }
        assertThat(post("/networks/open/connect", "{'Container':'web','EndpointConfig':{'NetworkID':'" + id + "'}}"))
                .isEqualTo(json("{'Container':'web','EndpointConfig':{},'Target':'/networks/dunlin-open/connect'}"));
        assertThat(post("/networks/" + id + "/disconnect", "{}").path("Target").asText())
                .isEqualTo("/networks/dunlin-open/disconnect");
        assertThat(networks.names()).containsExactly("dunlin-open");
    }

    @Test
    void aStandInThatATaskCreatesAtTheSameMomentIsNotDuplicated() throws IOException {
        networks.beforeCreate = () -> networks.addStandIn("open");

        post("/networks/open/connect", "{}");

        assertThat(networks.names()).containsExactly("dunlin-open");
    }

    @Test
    void aNetworkThatIsNotAttachableIsRefusedUnderEveryName() throws IOException {
        String standIn = networks.addStandIn("closed").path("Id").asText();

        for (String term : List.of("closed", "dunlin-closed", standIn)) {
            assertThat(worker.post("/containers/create", json("{'HostConfig':{'NetworkMode':'" + term + "'}}"))
                            .expect(403)
                            .message())
                    .contains("network closed not manually attachable");
            worker.post("/networks/" + term + "/connect", "{}").expect(403);
        }
    }

    @Test
    void otherNetworksAreLeftToTheEngine() throws IOException {
        networks.add("{'Name':'open','Driver':'bridge'}");

        for (String mode : List.of("open", "unknown", "host", "container:web")) {
            assertThat(post("/containers/create", "{'HostConfig':{'NetworkMode':'" + mode + "'}}")
                            .at("/HostConfig/NetworkMode")
                            .asText())
                    .isEqualTo(mode);
        }
        assertThat(networks.names()).containsExactly("open");
    }

    @Test
    void containersShowTheSwarmsNamesAndIdsUnlessTheManagersAreUnreachable() throws IOException {
        String standIn = networks.addStandIn("open").path("Id").asText();
        String container = "{'HostConfig':{'NetworkMode':'%s'},'NetworkSettings':{'Networks':"
                + "{'%s':{'NetworkID':'%s','IPAddress':'10.0.1.2'},'bridge':{'NetworkID':'b1'}}}}";
        JsonNode stored = json(container.formatted(standIn, "dunlin-open", standIn));
        JsonNode expected = json(container.formatted("open", "open", id));
        engine.add("GET", "/containers/web/json", _ -> Response.json(200, stored));
        engine.add("GET", "/containers/json", request -> {
            boolean matches = request.flag("all") && request.anyFilters().matches("network", "dunlin-open");
            return Response.json(200, matches ? Json.array().add(stored) : Json.array());
        });

        assertThat(worker.get("/containers/web/json").json()).isEqualTo(expected);
        assertThat(worker.get("/containers/json?all=1&" + ApiClient.filters("{\"network\":[\"" + id + "\"]}"))
                        .json())
                .containsExactly(expected);
        worker.get("/containers/gone/json").expect(404);

        api.memory().cutOff("host2");
        assertThat(worker.get("/containers/json?all=1").expect(200).json()).containsExactly(stored);
    }
}
