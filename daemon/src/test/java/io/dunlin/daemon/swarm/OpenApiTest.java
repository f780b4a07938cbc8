package io.dunlin.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.api.reply.ConfigsReply;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.reply.EngineApiReply;
import io.dunlin.daemon.api.reply.ExplainReply;
import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.NetcheckReply;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.reply.OutputReply;
import io.dunlin.daemon.api.reply.PathReply;
import io.dunlin.daemon.api.reply.PingReply;
import io.dunlin.daemon.api.reply.ReachabilityReply;
import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.daemon.api.reply.ServiceAccess;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.reply.ServiceTasks;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.reply.SwarmReply;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.reply.TokensReply;
import io.dunlin.daemon.api.reply.TrustReply;
import io.dunlin.daemon.api.reply.WhoisReply;
import io.dunlin.daemon.api.request.CallerRequests;
import io.dunlin.daemon.api.request.CaptureRequests;
import io.dunlin.daemon.api.request.ConfigRequests;
import io.dunlin.daemon.api.request.EndpointRequests;
import io.dunlin.daemon.api.request.FlowRequests;
import io.dunlin.daemon.api.request.LogRequests;
import io.dunlin.daemon.api.request.MemberRequests;
import io.dunlin.daemon.api.request.NetworkRequests;
import io.dunlin.daemon.api.request.NodeRequests;
import io.dunlin.daemon.api.request.Operation;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.daemon.api.request.RequestSchema;
import io.dunlin.daemon.api.request.SecretRequests;
import io.dunlin.daemon.api.request.ServiceRequests;
import io.dunlin.daemon.api.request.SwarmRequests;
import io.dunlin.daemon.api.request.TokenRequests;
import io.dunlin.daemon.api.spec.EndpointJson;
import io.dunlin.daemon.api.spec.NetworkJson;
import io.dunlin.daemon.api.spec.RegistryLogin;
import io.dunlin.daemon.api.spec.SettingChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.handlers.Routes;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.service.ServiceJson;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/openapi.yaml} with what a node answers. */
class OpenApiTest extends NodeUnderControl {

    private final Map<String, Route> requests = new LinkedHashMap<>();
    private JsonNode api;

    @BeforeEach
    void read() throws IOException {
        api = new YAMLMapper().readTree(Path.of("..", "docs", "openapi.yaml").toFile());
        var host = new SwarmHost(
                "n",
                directory.resolve("swarm"),
                new SwarmHost.Node() {
                    @Override
                    public Optional<OverlayNode> running() {
                        return Optional.of(node);
                    }

                    @Override
                    public void restart(String why) {}
                },
                _ -> {});
        NodeUnderControl.requests(node, true).all().forEach(each -> requests.put(each.name(), each));
        Routes.forHost(host).all().forEach(each -> requests.put(each.name(), each));
    }

    private Route request(String ask) {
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
                    .isEqualTo(request(ask).kind() == Operation.Kind.QUERY);
        });
        assertThat(said).isEqualTo(new TreeSet<>(requests.keySet()));
    }

    /** Lists every request record. */
    private static Stream<Class<?>> requestTypes() {
        return Stream.of(
                        NodeRequests.class,
                        NetworkRequests.class,
                        EndpointRequests.class,
                        ServiceRequests.class,
                        LogRequests.class,
                        CaptureRequests.class,
                        SecretRequests.class,
                        TokenRequests.class,
                        ConfigRequests.class,
                        CallerRequests.class,
                        FlowRequests.class,
                        MemberRequests.class,
                        SwarmRequests.class)
                .flatMap(holder -> Stream.of(holder.getClasses()));
    }

    @Test
    void eachRequestRecordHasARoute() {
        assertThat(requestTypes().map(type -> RequestCodec.operation(type).name()))
                .containsExactlyInAnyOrderElementsOf(requests.keySet());
    }

    @Test
    void eachFieldIsThere() {
        requestTypes().forEach(type -> {
            String name = RequestCodec.operation(type).name();
            JsonNode path = api.path("paths").path("/" + name);
            var said = new TreeSet<>(List.of("ask"));
            path.findPath("requestBody").findPath("properties").fieldNames().forEachRemaining(said::add);
            path.path("get")
                    .path("parameters")
                    .forEach(one -> said.add(one.path("name").asText()));
            assertThat(said).as(name).containsExactlyInAnyOrderElementsOf(RequestSchema.fieldNames(type));
        });
    }

    @Test
    void eachFieldOfANestedObjectIsThere() {
        Map.of(
                        "NewNetwork",
                        NetworkJson.class,
                        "NewEndpoint",
                        EndpointJson.class,
                        "NewService",
                        ServiceJson.class,
                        "TaskChange",
                        TaskChange.class,
                        "PolicyChange",
                        SettingChange.class,
                        "RegistryLogin",
                        RegistryLogin.class)
                .forEach((name, type) -> assertThat(api.at("/components/schemas/" + name + "/properties")
                                .fieldNames())
                        .toIterable()
                        .as(name)
                        .containsExactlyInAnyOrderElementsOf(RequestSchema.fieldNames(type)));
    }

    @Test
    void eachAnswerIsAsDescribed() {
        Map.ofEntries(
                        Map.entry("Peer", StatusReply.Peer.class),
                        Map.entry("Path", PathReply.class),
                        Map.entry("Reachability", ReachabilityReply.class),
                        Map.entry("DialedPort", ReachabilityReply.Port.class),
                        Map.entry("Link", ReachabilityReply.Link.class),
                        Map.entry("Explanation", ExplainReply.class),
                        Map.entry("Step", ExplainReply.Step.class),
                        Map.entry("Ping", PingReply.class),
                        Map.entry("Probe", PingReply.Probe.class),
                        Map.entry("Netcheck", NetcheckReply.class),
                        Map.entry("Relay", NetcheckReply.Relay.class),
                        Map.entry("Finding", NetcheckReply.Finding.class),
                        Map.entry("Running", ServiceTasks.class),
                        Map.entry("UpdatePolicy", ServiceTasks.Policy.class),
                        Map.entry("UpdateStatus", ServiceTasks.Update.class),
                        Map.entry("ServiceNetwork", ServicesReply.Network.class),
                        Map.entry("Tasks", TasksReply.class),
                        Map.entry("Config", ConfigsReply.Config.class),
                        Map.entry("Task", TasksReply.Task.class),
                        Map.entry("Output", OutputReply.Output.class),
                        Map.entry("Secret", SecretsReply.Secret.class),
                        Map.entry("Token", TokensReply.Token.class),
                        Map.entry("Swarm", SwarmReply.class),
                        Map.entry("EngineApi", EngineApiReply.class),
                        Map.entry("Trust", TrustReply.class),
                        Map.entry("Node", NodesReply.Node.class),
                        Map.entry("Network", NetworksReply.Network.class),
                        Map.entry("OfSwarm", NetworksReply.SwarmDetails.class),
                        Map.entry("Attached", NetworksReply.Attached.class),
                        Map.entry("Endpoint", EndpointsReply.Endpoint.class),
                        Map.entry("Service", ServicesReply.Service.class),
                        Map.entry("ServiceAccess", ServiceAccess.class),
                        Map.entry("Flows", FlowsReply.class),
                        Map.entry("Flow", FlowsReply.Flow.class),
                        Map.entry("FlowParty", FlowsReply.Party.class),
                        Map.entry("ServiceMap", ServiceMapReply.class),
                        Map.entry("MappedService", ServiceMapReply.Service.class),
                        Map.entry("MappedCall", ServiceMapReply.Call.class),
                        Map.entry("MappedParty", ServiceMapReply.Party.class),
                        Map.entry("Whois", WhoisReply.class),
                        Map.entry("Caller", WhoisReply.Endpoint.class),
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
