package io.dunlin.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.dunlin.cluster.manager.Host;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.reply.OutputReply;
import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.SwarmReply;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.reply.TrustReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/openapi.yaml} with what a node answers. */
class OpenApiTest extends NodeUnderControl {
    private static final String ALLOWED = ": allowed here are ";

    private final Map<String, Request> requests = new LinkedHashMap<>();
    private JsonNode api;

    @BeforeEach
    void read() throws IOException {
        api = new YAMLMapper().readTree(Path.of("..", "docs", "openapi.yaml").toFile());
        var host = new SwarmHost(
                "n",
                directory.resolve("swarm"),
                Host.of(Clock.systemUTC(), new SecureRandom()),
                new SwarmHost.Node() {
                    @Override
                    public Optional<OverlayNode> running() {
                        return Optional.of(node);
                    }

                    @Override
                    public void restart(String why) {}
                },
                _ -> {});
        NodeUnderControl.requests(node, true).forEach(each -> requests.put(each.name(), each));
        SwarmRequests.of(host).forEach(each -> requests.put(each.name(), each));
    }

    private Request request(String ask) {
        return Objects.requireNonNull(requests.get(ask), ask);
    }

    @Test
    void eachRequestIsThereWithItsMethod() {
        var said = new TreeSet<String>();
        api.path("paths").properties().forEach(path -> {
            String ask = path.getKey().substring(1);
            said.add(ask);
            assertThat(requests).containsKey(ask);
            assertThat(path.getValue().has("get"))
                    .as(ask)
                    .isEqualTo(request(ask).isQuestion() && !ask.endsWith("-node"));
        });
        assertThat(said).isEqualTo(new TreeSet<>(requests.keySet()));
    }

    /** Returns the fields that a request allows; empty if it does not check them. */
    private static Optional<List<String>> allowed(Request request, JsonNode asked) throws IOException {
        try {
            var _ = request.answer(asked);
            return Optional.empty();
        } catch (BadInput e) {
            String said = String.valueOf(e.getMessage());
            return said.contains(ALLOWED)
                    ? Optional.of(List.of(said.substring(said.indexOf(ALLOWED) + ALLOWED.length())
                            .split(", ")))
                    : Optional.empty();
        }
    }

    @Test
    void eachFieldIsThere() throws IOException {
        for (Request each : List.of(
                request("swarm-init"),
                request("swarm-join"),
                request("swarm-leave"),
                request("swarm-token"),
                request("swarm-ca"),
                request("swarm-backup"),
                request("swarm-restore"),
                request("reload"),
                request("drain"),
                request("endpoints"))) {
            List<String> known = allowed(
                            each,
                            JsonNodeFactory.instance
                                    .objectNode()
                                    .put("ask", each.name())
                                    .put("nonsense", 1))
                    .orElseThrow();
            JsonNode path = api.path("paths").path("/" + each.name());
            var said = new TreeSet<>(List.of("ask"));
            path.findPath("requestBody").findPath("properties").fieldNames().forEachRemaining(said::add);
            path.path("get")
                    .path("parameters")
                    .forEach(one -> said.add(one.path("name").asText()));
            assertThat(said).as(each.name()).isEqualTo(new TreeSet<>(known));
        }
    }

    @Test
    void eachAnswerIsAsDescribed() {
        Map.ofEntries(
                        Map.entry("Running", ServicesReply.Tasks.class),
                        Map.entry("Task", TasksReply.Task.class),
                        Map.entry("Output", OutputReply.Output.class),
                        Map.entry("Secret", SecretsReply.Secret.class),
                        Map.entry("Swarm", SwarmReply.class),
                        Map.entry("Trust", TrustReply.class),
                        Map.entry("Node", NodesReply.Node.class),
                        Map.entry("Network", NetworksReply.Network.class),
                        Map.entry("OfSwarm", NetworksReply.OfSwarm.class),
                        Map.entry("Attached", NetworksReply.Attached.class),
                        Map.entry("Endpoint", EndpointsReply.Endpoint.class),
                        Map.entry("Service", ServicesReply.Service.class),
                        Map.entry("Health", ServicesReply.Health.class),
                        Map.entry("Backend", ServicesReply.Backend.class))
                .forEach((name, type) -> {
                    var said = new TreeSet<String>();
                    api.path("components")
                            .path("schemas")
                            .path(name)
                            .path("properties")
                            .fieldNames()
                            .forEachRemaining(said::add);
                    assertThat(said)
                            .as(name)
                            .isEqualTo(new TreeSet<>(Arrays.stream(type.getRecordComponents())
                                    .map(OpenApiTest::nameOf)
                                    .toList()));
                });
    }

    private static String nameOf(RecordComponent component) {
        JsonProperty given = component.getAccessor().getAnnotation(JsonProperty.class);
        return given == null ? component.getName() : given.value();
    }
}
