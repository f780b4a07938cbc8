package io.dunlin.engine.server;

import static io.dunlin.engine.fixture.ApiClient.filters;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.json.Json;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The host's engine speaks API 1.41, and answers a request with its body. */
class OlderEngineTest {
    private ApiFixture api;

    @BeforeEach
    void start() throws IOException {
        api = ApiFixture.start();
        api.startEngine()
                .add(
                        "POST",
                        "/{path...}",
                        request -> Response.json(200, request.json().tree()))
                .add("DELETE", "/{path...}", _ -> Response.empty(200))
                .add("GET", "/images/{path...}", _ -> Response.empty(200))
                .add("GET", "/networks", _ -> Response.json(200, Json.array()));
        api.engine().setVersions("1.12", "1.41");
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    @Test
    void aPruneOfAnonymousVolumesNeverReachesAnEngineThatWouldRemoveNamedOnes() throws IOException {
        assertThat(api.post("/v1.44/volumes/prune").expect(400).message()).contains("named volumes", "--all");
        api.post("/volumes/prune").expect(400);
        api.post("/v1.42/volumes/prune?" + filters("{\"all\":[\"false\"]}")).expect(400);
        api.post("/v1.42/volumes/prune?" + filters("{\"all\":[\"true\",\"0\"]}"))
                .expect(400);
        assertThat(api.engine().requests()).isEmpty();

        api.post("/v1.41/volumes/prune").expect(200);
        api.engine().setVersions("1.12", "1.42");
        api.get("/_ping");
        api.post("/v1.44/volumes/prune").expect(200);
        assertThat(api.engine().requests()).containsExactly("POST /v1.41/volumes/prune", "POST /v1.42/volumes/prune");
    }

    @Test
    void aPruneOfAllVolumesLosesOnlyTheFilterThatTheEngineWouldRefuse() throws IOException {
        api.post("/v1.44/volumes/prune?" + filters("{\"all\":{\"true\":true},\"label\":{\"a=b\":true}}"))
                .expect(200);
        assertThat(api.engine().requests())
                .containsExactly("POST /v1.41/volumes/prune?" + filters("{\"label\":{\"a=b\":true}}"));
    }

    @Test
    void theMacAddressOfTheOnlyNetworkBecomesThatOfTheContainer() throws IOException {
        String body =
                "{\"NetworkingConfig\":{\"EndpointsConfig\":{\"bridge\":{\"MacAddress\":\"02:00:00:00:00:07\"}}}}";
        assertThat(api.post("/v1.44/containers/create", body).json().findValuesAsText("MacAddress"))
                .hasSize(2)
                .containsOnly("02:00:00:00:00:07");
        assertThat(api.post("/v1.43/containers/create", body).json().has("MacAddress"))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            42 | POST   | /containers/a/stop?signal=INT      | signal           | {}
            42 | POST   | /containers/a/restart?signal=INT   | signal           | {}
            42 | POST   | /volumes/create                    | ClusterVolume    | {'ClusterVolumeSpec':{'Group':'a'}}
            43 | POST   | /containers/create                 | Annotations      | {'hostconfig':{'annotations':{'a':'b'}}}
            44 | POST   | /containers/create                 | StartInterval    | {'Healthcheck':{'StartInterval':1}}
            44 | POST   | /containers/create                 | ForceRecursive   | {'HostConfig':{'Mounts':[{},{'BindOptions':{'ReadOnlyForceRecursive':true}}]}}
            45 | POST   | /containers/create                 | Subpath          | {'HostConfig':{'Mounts':[{'VolumeOptions':{'Subpath':'a'}}]}}
            46 | POST   | /containers/create                 | TmpfsOptions     | {'HostConfig':{'Mounts':[{'TmpfsOptions':{'Options':[['exec']]}}]}}
            46 | POST   | /images/example.com/a/push?platform=x | platform      | {}
            48 | POST   | /containers/create                 | GwPriority       | {'NetworkingConfig':{'EndpointsConfig':{'bridge':{'GwPriority':1}}}}
            48 | POST   | /networks/local-net/connect        | GwPriority       | {'EndpointConfig':{'GwPriority':1}}
            48 | POST   | /networks/create                   | EnableIPv4       | {'Name':'a','EnableIPv4':false}
            48 | POST   | /build/prune?reserved-space=5      | reserved-space   | {}
            48 | POST   | /images/load?platform=x            | platform         | {}
            48 | GET    | /images/get?names=a&platform=x     | platform         | {}
            49 | GET    | /images/a/b/json?platform=x        | platform         | {}
            50 | DELETE | /images/a/b?platforms=x            | platforms        | {}
            """)
    void refusesWhatTheEngineWouldSilentlyIgnore(int since, String method, String target, String name, String json)
            throws IOException {
        String body = json.replace('\'', '"');
        api.engine().setVersions("1.12", "1." + (since - 1));
        Reply refusal = api.send(method, "/v1." + since + target, body).expect(400);
        assertThat(refusal.message()).contains(name, "1." + since);
        assertThat(api.engine().requests()).isEmpty();

        // Docker itself ignores it in a request of an older version.
        api.send(method, "/v1." + (since - 1) + target, body).expect(200);
        api.engine().setVersions("1.12", "1." + since);
        api.get("/_ping");
        api.send(method, "/v1." + since + target, body).expect(200);
    }

    @Test
    void passesOnNewerFieldsThatAreNotSet() throws IOException {
        api.post("/containers/create", "{\"Healthcheck\":{\"StartInterval\":0},\"HostConfig\":{\"Annotations\":{}}}")
                .expect(200);
        api.post("/networks/create", "{\"Name\":\"a\",\"EnableIPv4\":true}").expect(200);
        api.post("/build/prune?reserved-space=0").expect(200);
        api.post("/build/prune?reserved-space=5&keep-storage=5").expect(200);
    }
}
