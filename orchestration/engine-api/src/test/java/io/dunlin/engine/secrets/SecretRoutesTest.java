package io.dunlin.engine.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.fixture.ApiClient;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.engine.json.Json;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SecretRoutesTest {
    private static final String TEXT = "sandpiper-turnstone";
    private static final String DATA = Base64.getEncoder().encodeToString(TEXT.getBytes(UTF_8));
    private static final List<String> PATHS = List.of("/secrets", "/configs");

    private final ApiFixture api;

    SecretRoutesTest() throws IOException {
        api = ApiFixture.start();
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    private static ObjectNode spec(String name, String tier) {
        return Json.object().put("Name", name).put("Data", DATA).set("Labels", Json.object(Map.of("tier", tier)));
    }

    private List<String> list(String path, String filters) throws IOException {
        return api.get(path + "?" + ApiClient.filters(filters.replace('\'', '"')))
                .expect(200)
                .json()
                .findValuesAsText("Name");
    }

    @Test
    void itemsAreCreatedFoundAndRemoved() throws IOException {
        for (String path : PATHS) {
            String id = api.post(path + "/create", spec("page", "front"))
                    .expect(201)
                    .json()
                    .path("ID")
                    .asText();
            api.post(path + "/create", spec("page2", "back")).expect(201);
            api.post(path + "/create", spec("page", "front")).expect(409);

            assertThat(list(path, "{'name':['pag']}")).containsExactly("page", "page2");
            assertThat(list(path, "{'names':['page']}")).containsExactly("page");
            assertThat(list(path, "{'label':['tier=back']}")).containsExactly("page2");
            assertThat(list(path, "{'id':['" + id.substring(0, 12) + "']}")).containsExactly("page");
            JsonNode expected = path.equals("/configs")
                    ? spec("page", "front")
                    : spec("page", "front").without("Data");
            assertThat(api.get(path + "/" + id.substring(0, 12)).json().path("Spec"))
                    .isEqualTo(expected);

            api.delete(path + "/page").expect(204);
            api.get(path + "/" + id).expect(404);
        }
        api.serve(api.worker("host2")).get("/secrets").expect(503);
    }

    @Test
    void anUpdateChangesOnlyLabelsAndMayRepeatTheData() throws IOException {
        for (String path : PATHS) {
            api.post(path + "/create", spec("page", "front")).expect(201);
            String first = update(path);

            api.post(first, spec("page", "back")).expect(200);
            assertThat(api.post(first, spec("page", "late")).message()).contains("out of sequence");
            api.post(update(path), spec("page", "other").put("Data", "b3RoZXI="))
                    .expect(400);
            api.post(update(path), spec("renamed", "other")).expect(400);
            api.post(path + "/page/update", spec("page", "other")).expect(400);
            assertThat(list(path, "{'label':['tier=back']}")).containsExactly("page");
            api.post(update(path), spec("page", "last").without("Data")).expect(200);
        }
        assertThat(api.swarm().configContent("page")).asString(UTF_8).isEqualTo(TEXT);
    }

    private String update(String path) throws IOException {
        return path + "/page/update?version=" + api.get(path + "/page").json().at("/Version/Index");
    }

    @Test
    void aFieldThatDockerDoesNotKnowIsIgnoredAndLoggedWithoutItsValue() throws IOException {
        api.post("/secrets/create", spec("a", "b").put("Unknown", TEXT)).expect(201);
        String index = api.get("/secrets/a").json().at("/Version/Index").asText();
        api.post("/secrets/a/update?version=" + index, spec("a", "c").put("version", index))
                .expect(200);

        assertThat(api.log()).singleElement().asString().contains("Unknown").doesNotContain("sandpiper");
    }

    @Test
    void refusalsNeverQuoteTheData() throws IOException {
        JsonNode named = Json.object().put("Name", "golang");
        List<Object> requests = List.of(
                spec("a", "b").set("Driver", named),
                spec("a", "b").set("Templating", named),
                spec("not a name", "b"),
                spec("a", "b").put("Data", TEXT + "!"),
                spec("a", "b").put("Data", DATA.substring(0, 24).repeat(40_000)),
                spec("a", "b").set("Data", Json.array().add(TEXT)),
                spec("a", "b").without("Data"),
                "{\"Data\":" + DATA);

        for (Object request : requests) {
            Reply refusal = api.post("/secrets/create", request).expect(400);
            assertThat(refusal.text() + api.log()).doesNotContain("sandpiper", DATA.substring(0, 8));
        }
        assertThat(api.swarm().secrets()).isEmpty();
    }

    @Test
    void theLargestSecretMayBeRepeatedInTheQueryAsDockerodeDoes() throws IOException {
        ObjectNode spec = Json.object().put("Name", "large").put("Data", new byte[500 << 10]);
        api.post("/secrets/create?Name=large&Data=" + spec.path("Data").asText(), spec)
                .expect(201);
    }

    @Test
    void aConfigCanBeAsLargeAsInDocker() throws IOException {
        ObjectNode spec = Json.object().put("Name", "large").put("Data", new byte[1000 << 10]);
        api.post("/configs/create", spec).expect(201);
        assertThat(api.get("/configs/large").json().at("/Spec/Data").binaryValue())
                .hasSize(1000 << 10);
    }

    @Test
    void aNameFilterIgnoresCase() throws IOException {
        api.swarm().createSecret("Word", new byte[1]);
        for (String filter : List.of("{\"name\":[\"wO\"]}", "{\"names\":[\"wORD\"]}")) {
            assertThat(api.get("/secrets?" + ApiClient.filters(filter)).json()).hasSize(1);
        }
    }

    @Test
    void aLabelFilterWithAnEmptyValueMatchesAnyValue() throws IOException {
        api.swarm().createSecret("with", new byte[1], Map.of("tier", "front"));
        api.swarm().createSecret("without", new byte[1]);
        JsonNode found = api.get("/secrets?" + ApiClient.filters("{\"label\":[\"tier=\"]}"))
                .json();
        assertThat(found.findValuesAsText("Name")).containsExactly("with");
    }
}
