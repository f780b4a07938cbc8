package io.dunlin.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.dunlin.docker.dns.DockerForwarding;
import io.dunlin.docker.engine.DaemonUnreachableException;
import io.dunlin.docker.engine.Engine;
import io.dunlin.docker.engine.EngineClient;
import io.dunlin.docker.engine.StandIns;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parts of the Docker daemon's responses that the node depends on. */
class EngineTest {
    @Test
    void aPullFailsByEitherOfTheTwoErrorFields(@TempDir Path run) throws IOException {
        try (var daemon = new FakeDaemon(run)) {
            daemon.answers.put("/new", "{\"status\":\"Pulling\"}{\"errorDetail\":{\"message\":\"no space left\"}}");
            daemon.answers.put("/old", "{\"error\":\"denied\"}");
            var client = new EngineClient(run.resolve("docker.sock"));

            assertThatThrownBy(() -> client.pull("/new", null, Duration.ofSeconds(5)))
                    .hasMessage("no space left");
            assertThatThrownBy(() -> client.pull("/old", null, Duration.ofSeconds(5)))
                    .hasMessage("denied");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "20.10.24, 192.0.2.53, null, false",
        "20.10.24, 127.0.0.53, null, true",
        "28.5.2, 192.0.2.53, [], true",
        "28.5.2, 127.0.0.53, [\"10.0.0.1\"], false",
        "dev, 192.0.2.53, null, true"
    })
    void knowsWhenDockerForwardsQueriesPastTheNode(
            String version, String server, String dns, boolean bypasses, @TempDir Path run) throws IOException {
        try (var daemon = new FakeDaemon(run)) {
            daemon.answers.put("/version", "{\"Version\":\"" + version + "\"}");
            daemon.answers.put("/containers/web/json", "{\"HostConfig\":{\"Dns\":" + dns + "}}");
            Path resolvConf = Files.writeString(run.resolve("resolv.conf"), "nameserver " + server + "\n");
            var engine = new Engine(new EngineClient(run.resolve("docker.sock")));

            assertThat(new DockerForwarding(engine, resolvConf).bypassesNode("web"))
                    .isEqualTo(bypasses);
        }
    }

    @Test
    void aRequestNamesTheNewestVersionThatBothSidesKnow(@TempDir Path run) throws IOException {
        try (var daemon = new FakeDaemon(run)) {
            List.of("/_ping", "/v1.41/x", "/v1.52/x", "/x").forEach(path -> daemon.answers.put(path, "{}"));

            for (String versions : List.of("1.41", "1.100", "1.41\r\nLibpod-Api-Version: 4.3.1")) {
                daemon.headers = "Api-Version: " + versions + "\r\n";
                var _ = new EngineClient(run.resolve("docker.sock")).post("/x", null, Duration.ofSeconds(5));
            }

            assertThat(daemon.posted).containsExactly("/v1.41/x", "/v1.52/x", "/x");
        }
    }

    @Test
    void theVersionIsNegotiatedOnceAndAgainAfterAnUpgrade(@TempDir Path run) throws IOException {
        try (var daemon = new FakeDaemon(run)) {
            List.of("/_ping", "/v1.41/x", "/v1.44/x").forEach(path -> daemon.answers.put(path, "{}"));
            var client = new EngineClient(run.resolve("docker.sock"));

            for (String version : List.of("1.41", "1.41", "1.44", "1.44")) {
                daemon.headers = "Api-Version: " + version + "\r\n";
                var _ = client.post("/x", null, Duration.ofSeconds(5));
            }

            assertThat(daemon.posted).containsExactly("/v1.41/x", "/v1.41/x", "/v1.41/x", "/v1.44/x");
            assertThat(daemon.pings).hasValue(2);
        }
    }

    @Test
    void aBadRequestIsRepeatedOnlyIfTheVersionHasChanged(@TempDir Path run) throws IOException {
        try (var daemon = new FakeDaemon(run)) {
            List.of("/_ping", "/v1.41/x", "/v1.52/x").forEach(path -> daemon.answers.put(path, "{}"));
            daemon.headers = "Api-Version: 1.41\r\n";
            var client = new EngineClient(run.resolve("docker.sock"));
            var _ = client.get("/x", Duration.ofSeconds(5));
            daemon.headers = "Api-Version: 1.52\r\n";
            daemon.refused.addAll(List.of("/v1.41/x", "/v1.52/bad"));

            var _ = client.post("/x", null, Duration.ofSeconds(5));
            assertThatThrownBy(() -> client.post("/bad", null, Duration.ofSeconds(5)))
                    .hasMessage("POST /bad: refused");

            assertThat(daemon.posted).containsExactly("/v1.41/x", "/v1.52/x", "/v1.52/bad");
        }
    }

    @Test
    void aDaemonThatDoesNotAnswerTimesOut(@TempDir Path run) throws IOException {
        Path socket = run.resolve("docker.sock");
        try (var silent = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            silent.bind(UnixDomainSocketAddress.of(socket));

            assertThatThrownBy(() -> new EngineClient(socket).get("/x", Duration.ofSeconds(1)))
                    .isExactlyInstanceOf(DaemonUnreachableException.class)
                    .hasMessageContaining("timed out after 1 s");
        }
    }

    @Test
    void omitsOnlyTheShortIdAndKeepsAnAliasThatIsAPrefixOfIt(@TempDir Path run) throws IOException {
        try (var daemon = new FakeDaemon(run)) {
            daemon.answers.put(
                    "/containers/web/json",
                    "{\"Id\":\"db0123456789abcdef\",\"State\":{\"Pid\":7},\"NetworkSettings\":{\"Networks\":{\"backend\":"
                            + "{\"NetworkID\":\"n1\",\"Aliases\":[\"db\",\"shop\",\"db0123456789\"]}}}}");

            var engine = new Engine(new EngineClient(run.resolve("docker.sock")));
            Engine.Container web = engine.container("web", Duration.ofSeconds(5));

            assertThat(web.pid()).isEqualTo(7);
            assertThat(web.aliases().get("n1")).isEqualTo(List.of("db", "shop"));
        }
    }

    @ParameterizedTest
    @CsvSource({"plain, false", "committed, true"})
    void theHostNameOfATaskIsNotAnAliasButThatOfAContainerFromItsImageIs(
            String image, boolean isAlias, @TempDir Path run) throws IOException {
        try (var daemon = new FakeDaemon(run)) {
            daemon.answers.put("/images/plain/json", "{}");
            daemon.answers.put("/images/committed/json", "{\"Config\":{\"Labels\":{\"dunlin.task\":\"t1\"}}}");
            daemon.answers.put("/containers/web/json", """
                    {"Id":"0123456789abcdef","State":{"Pid":7},"Config":{"Hostname":"h1-2","Labels":{"dunlin.task":"t1"}},
                     "NetworkSettings":{"Networks":{"backend":{"NetworkID":"n1","Aliases":["0123456789ab","h1-2"]}}},
                     "Image":"%s"}""".formatted(image));
            var engine = new Engine(new EngineClient(run.resolve("docker.sock")));

            assertThat(engine.container("web", Duration.ofSeconds(5)))
                    .isEqualTo(new Engine.Container(7, isAlias ? Map.of("n1", List.of("h1-2")) : Map.of()));
        }
    }

    @ParameterizedTest
    @CsvSource({"'\"stand-in\":\"true\",', true", "'', false"})
    void aNetworkIsTheNodesOnlyByItsOptionWhateverItsName(String option, boolean isOwn) throws IOException {
        String network =
                "{\"Name\":\"dunlin-shop\",\"Driver\":\"dunlin\",\"Options\":{" + option + "\"name\":\"shop\"}}";

        assertThat(StandIns.StandIn.of(new ObjectMapper().readTree(network))
                        .orElseThrow()
                        .isAutomatic())
                .isEqualTo(isOwn);
    }
}
