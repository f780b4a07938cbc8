package io.dunlin.engine.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.json.Json;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SystemRoutesTest {
    private ApiFixture api;

    @BeforeEach
    void start() throws IOException {
        api = ApiFixture.start();
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    @Test
    void pingReportsTheRoleAndTheEnginesBuilder() throws IOException {
        Reply alone = api.get("/_ping").expect(200);
        assertThat(alone.text()).isEqualTo("OK");
        assertThat(alone.headers().get("Swarm")).isEqualTo("active/manager");
        assertThat(alone.headers().get("Builder-Version")).isNull();

        api.startEngine()
                .add(
                        "GET",
                        "/_ping",
                        _ -> Response.text(200, "OK")
                                .withHeader("Builder-Version", "2")
                                .withHeader("Swarm", "inactive"));
        api.engine().setVersions("1.24", "1.47");
        Reply worker = api.serve(api.worker("host2")).get("/_ping");

        assertThat(worker.headers().get("Swarm")).isEqualTo("active/worker");
        assertThat(worker.headers().get("Builder-Version")).isEqualTo("2");
        assertThat(worker.headers().getAll("Api-Version")).containsExactly("1.47");
    }

    @Test
    void versionReportsTheRangeOfThisApi() throws IOException {
        assertThat(api.get("/version")
                        .expect(200)
                        .json()
                        .at("/Components/0/Name")
                        .asText())
                .isEqualTo("Dunlin");

        api.startEngine()
                .add(
                        "GET",
                        "/version",
                        _ -> Response.json(
                                200,
                                Json.object()
                                        .put("Version", "20.10.24")
                                        .put("ApiVersion", "1.41")
                                        .put("MinAPIVersion", "1.12")));
        api.engine().setVersions("1.12", "1.41");
        JsonNode version = api.get("/version").expect(200).json();

        assertThat(List.of("Version", "ApiVersion", "MinAPIVersion"))
                .map(name -> version.path(name).asText())
                .containsExactly("20.10.24", "1.44", "1.24");
    }

    @Test
    void infoReplacesTheEnginesSwarm() throws IOException {
        api.worker("host2");
        api.startEngine()
                .add(
                        "GET",
                        "/info",
                        _ -> Response.json(
                                200,
                                Json.object()
                                        .put("Images", 7)
                                        .set("Swarm", Json.object().put("NodeID", "other"))));

        JsonNode info = api.get("/info").expect(200).json();

        assertThat(List.of("/Images", "/Swarm/NodeID", "/Swarm/Nodes", "/Swarm/Managers", "/Swarm/Cluster/ID"))
                .map(pointer -> info.at(pointer).asText())
                .containsExactly("7", api.node().id(), "2", "1", api.swarm().id());
    }

    @Test
    void infoDescribesTheSwarmEvenIfTheEngineFails() throws IOException {
        api.startEngine().add("GET", "/info", _ -> Response.error(500, "disk failure"));

        JsonNode info = api.get("/info").expect(200).json();

        assertThat(info.at("/Warnings/0").asText()).contains("disk failure");
        assertThat(info.at("/Swarm/ControlAvailable").asBoolean()).isTrue();
        assertThat(info.path("NCPU").asInt()).isPositive();
    }
}
