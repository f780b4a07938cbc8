package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.EngineClient;
import io.dunlin.engine.EngineApi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes one service alternately with {@code overlay-node} and through Docker's API. */
@Timeout(120)
@Tag("slow")
class ServiceBothApisTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String LABEL = "io.dunlin.strategy";

    private final MemoryCommands node;
    private final EngineApi api;
    private final EngineClient docker;

    ServiceBothApisTest(@TempDir Path directory) throws IOException {
        node = new MemoryCommands(directory);
        api = EngineApi.serve(node.manager(), directory.resolve("d"));
        docker = new EngineClient(api.socket());
    }

    @AfterEach
    void stop() throws IOException {
        try (node) {
            api.close();
        }
    }

    private JsonNode spec() throws IOException {
        return docker.get("/services/web", TIMEOUT).path("Spec");
    }

    private void update(String query, Consumer<ObjectNode> change) throws IOException {
        JsonNode service = docker.get("/services/web", TIMEOUT);
        var spec = (ObjectNode) service.path("Spec");
        change.accept(spec);
        docker.post("/services/web/update?version=" + service.at("/Version/Index") + query, spec, TIMEOUT);
    }

    private void createWithDocker(String labels) throws IOException {
        String spec = "{'Name':'web','Labels':" + labels + ",'TaskTemplate':{'ContainerSpec':{'Image':'v1'}},"
                + "'Mode':{'Replicated':{'Replicas':1}},'EndpointSpec':{'Ports':[{'TargetPort':80}]}}";
        docker.post("/services/create", new JsonMapper().readValue(spec.replace('\'', '"'), ObjectNode.class), TIMEOUT);
    }

    /** Checks what both APIs show, and what the node's load balancer uses. */
    private void assertStrategy(String strategy, String label) throws IOException {
        assertThat(spec().path("Labels").path(LABEL).asText()).isEqualTo(label);
        assertThat(node.ok("service inspect web")).contains(strategy);
        await(() -> node.manager().overlay().networks().stream()
                .flatMap(network -> network.services().all().stream())
                .anyMatch(service -> service.spec().strategy().text().equals(strategy)));
    }

    @Test
    void aFullRollbackUndoesAnUpdateThroughDockersApi() throws IOException {
        createWithDocker("{'tier':'front','io.dunlin.allow-from':'outside'}");
        JsonNode before = spec();
        update("", spec -> {
            spec.putObject("Labels").put(LABEL, "client-hash").put("io.dunlin.allow-from", "api");
            spec.withObject("/Mode/Replicated").put("Replicas", 2);
            spec.withObject("/TaskTemplate/ContainerSpec").put("Image", "v2");
            spec.withObject("/EndpointSpec/Ports/0").put("TargetPort", 81);
        });
        JsonNode after = spec();

        node.ok("service rollback -d --full web");
        assertThat(spec()).isEqualTo(before);
        node.ok("service rollback -d --full web");
        assertThat(spec()).isEqualTo(after);

        node.ok("service rollback -d web");
        ((ObjectNode) after).withObject("/TaskTemplate/ContainerSpec").put("Image", "v1");
        assertThat(spec()).isEqualTo(after);
    }

    @Test
    void aRollbackOfOnlyALabelSuggestsTheFullOne() throws IOException {
        createWithDocker("{}");
        update("", spec -> spec.putObject("Labels").put("a", "b"));

        assertThat(node.run("service rollback -d web").err()).contains("use --full");
    }

    @Test
    void eitherApiUndoesTheWholeOfAnUpdateByTheCommandLine() throws IOException {
        node.ok("service create -d --name web --update-monitor 1s --allow-from outside v1");
        JsonNode before = spec();
        assertThat(node.run("service rollback -d --full web").err()).contains("no previous specification");
        String update = "service update -d --replicas 2 --label-add a=b --strategy least-flows --allow-from api web";

        node.ok(update + " --image v2 --publish-add 80");
        update("&rollback=previous", _ -> {});
        assertThat(spec()).isEqualTo(before);

        node.ok(update);
        assertThat(node.ok("service rollback --full web")).contains("tasks: 1/1 of image v1");
        assertThat(spec()).isEqualTo(before);
    }

    @Test
    void eachApiReadsKeepsAndChangesTheStrategyThatTheOtherHasSet() throws IOException {
        createWithDocker("{'" + LABEL + "':'round-robin'}");
        node.ok("service update -d --label-add a=b web");
        assertStrategy("round-robin", "");

        node.ok("service update -d --strategy least-flows web");
        assertStrategy("least-flows", "least-flows");
        update("", spec -> spec.withObject("/Labels").put("c", "d"));
        assertStrategy("least-flows", "least-flows");

        update("", spec -> spec.withObject("/Labels").put(LABEL, "client-hash"));
        node.ok("service update -d --label-rm a --publish-add 81 web");
        assertStrategy("client-hash", "client-hash");

        node.ok("service update -d --strategy round-robin web");
        assertStrategy("round-robin", "");
        assertThat(node.started).hasSizeLessThan(2);
        assertThat(node.run("service update -d --strategy random web").code()).isEqualTo(2);
    }
}
