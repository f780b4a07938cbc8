package io.dunlin.engine.nodes;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.fixture.ApiClient;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.swarm.Availability;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NodeRoutesTest {
    private ApiFixture api;

    @BeforeEach
    void start() throws IOException {
        api = ApiFixture.start();
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    private List<String> hostnames(String filters) throws IOException {
        return api.get("/nodes?" + ApiClient.filters(filters))
                .expect(200)
                .json()
                .findValuesAsText("Hostname");
    }

    private Reply update(String node, String spec) throws IOException {
        long index = api.get("/nodes/" + node).json().at("/Version/Index").asLong();
        return api.post("/nodes/" + node + "/update?version=" + index, spec);
    }

    @Test
    void filtersSelectNodes() throws IOException {
        String id = api.worker("worker2").id();
        api.swarm().setLabels(id, Map.of("zone", "a"));

        assertThat(hostnames("{}")).containsExactlyInAnyOrder("host1", "worker2");
        assertThat(hostnames("{\"role\":[\"manager\"]}")).containsExactly("host1");
        assertThat(hostnames("{\"name\":[\"work\"]}")).containsExactly("worker2");
        assertThat(hostnames("{\"id\":[\"" + id.substring(0, 12) + "\"]}")).containsExactly("worker2");
        assertThat(hostnames("{\"node.label\":[\"zone=a\"]}")).containsExactly("worker2");
        assertThat(hostnames("{\"label\":[\"zone\"]}")).as("engine labels").isEmpty();
        assertThat(hostnames("{\"membership\":[\"pending\"]}")).isEmpty();
        api.get("/nodes?" + ApiClient.filters("{\"role\":[\"boss\"]}")).expect(400);
    }

    @Test
    void aNodeIsFoundByNameOrByAPrefixOfItsId() throws IOException {
        api.worker("host2");

        JsonNode manager = api.get("/nodes/" + api.node().id().substring(0, 12))
                .expect(200)
                .json();

        assertThat(manager.at("/Description/Hostname").asText()).isEqualTo("host1");
        assertThat(manager.at("/Status/State").asText()).isEqualTo("ready");
        assertThat(manager.at("/ManagerStatus/Addr").asText()).endsWith(":2377");
        assertThat(api.get("/nodes/host2").expect(200).json().has("ManagerStatus"))
                .isFalse();
        assertThat(api.get("/nodes/host3").expect(404).message()).isEqualTo("node host3 not found");
    }

    @Test
    void anUpdateReplacesTheSpecUnlessItsVersionIsStale() throws IOException {
        api.worker("host2");
        long stale = api.get("/nodes/host2").json().at("/Version/Index").asLong();

        update("host2", "{\"Role\":\"manager\",\"Availability\":\"drain\",\"Labels\":{\"zone\":\"a\"}}")
                .expect(200);
        Reply second =
                api.post("/nodes/host2/update?version=" + stale, "{\"Role\":\"worker\",\"Availability\":\"active\"}");

        assertThat(second.expect(500).message()).contains("update out of sequence");
        assertThat(api.swarm().member("host2"))
                .extracting(SwarmMember::role, SwarmMember::availability, SwarmMember::labels)
                .containsExactly(SwarmRole.MANAGER, Availability.DRAIN, Map.of("zone", "a"));
    }

    @Test
    void anInvalidUpdateIsRefused() throws IOException {
        assertThat(update("host1", "{\"Availability\":\"drain\"}").expect(400).message())
                .contains("Role");
        assertThat(update("host1", "{\"Role\":\"manager\",\"Availability\":\"off\"}")
                        .expect(400)
                        .message())
                .contains("active, pause, drain");
        assertThat(update("host1", "{\"Name\":\"b\",\"Role\":\"manager\",\"Availability\":\"drain\"}")
                        .expect(400)
                        .message())
                .contains("renamed");
        update("host1", "{\"Role\":\"worker\",\"Availability\":\"drain\"}").expect(400);
        api.post("/nodes/host1/update", "{}").expect(400);

        assertThat(api.swarm().member("host1").availability()).isEqualTo(Availability.ACTIVE);
    }

    @Test
    void onlyAWorkerIsRemovedAndOnlyByForceWhileItIsUp() throws IOException {
        api.worker("host2");
        api.manager("host3");
        await(() -> api.node().overlay().peers().all().size() == 2);

        assertThat(api.delete("/nodes/host3?force=1").expect(400).message()).contains("demoted");
        assertThat(api.delete("/nodes/host2").expect(400).message()).contains("is not down");
        api.delete("/nodes/host2?force=1").expect(200);

        assertThat(hostnames("{}")).containsExactlyInAnyOrder("host1", "host3");
    }

    @Test
    void aWorkerRefusesWithDockersMessage() throws IOException {
        ApiClient worker = api.serve(api.worker("host2"));

        for (String path : List.of("/nodes", "/nodes/host2", "/swarm", "/swarm/unlockkey")) {
            assertThat(worker.get(path).expect(503).message()).startsWith("This node is not a swarm manager. Worker");
        }
    }
}
