package io.dunlin.engine.services;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.TaskRunner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** A client of {@code /services}, in a swarm that has the networks front and back, the secret pw and the config cf. */
final class Services implements AutoCloseable {
    final ApiFixture api;
    final Swarm swarm;

    Services(TaskRunner... runners) throws IOException {
        api = ApiFixture.start(runners);
        swarm = api.swarm();
        swarm.createNetwork(SwarmNetworkSpec.named("front"));
        swarm.createNetwork(SwarmNetworkSpec.named("back"));
        swarm.createSecret("pw", new byte[] {1});
        swarm.createConfig("cf", new byte[] {2}, Map.of());
    }

    /** Parses JSON that has single quotes in place of double ones. */
    static JsonNode json(String text) {
        return Json.parse(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a minimal specification, with further fields given as pairs of a JSON pointer and a JSON value. */
    static ObjectNode spec(String name, String... fields) {
        return with(json("{'Name':'" + name + "','TaskTemplate':{'ContainerSpec':{'Image':'box:latest'}}}"), fields);
    }

    /** Returns a copy with other fields. A pointer that does not start with a slash is relative to ContainerSpec. */
    static ObjectNode with(JsonNode spec, String... fields) {
        ObjectNode copy = spec.deepCopy();
        for (int i = 0; i < fields.length; i += 2) {
            var field = JsonPointer.compile(
                    fields[i].startsWith("/") ? fields[i] : "/TaskTemplate/ContainerSpec/" + fields[i]);
            copy.withObject(field.head()).set(field.last().getMatchingProperty(), json(fields[i + 1]));
        }
        return copy;
    }

    Reply post(JsonNode spec) throws IOException {
        return api.post("/services/create", spec);
    }

    /** Creates a service without any warning, and returns its definition. */
    ServiceDefinition create(JsonNode spec) throws IOException {
        JsonNode answer = post(spec).expect(201).json();
        assertThat(answer.path("Warnings")).isEmpty();
        return definition(answer.path("ID").asText());
    }

    /** Returns a service's definition, without the count of the updates that changed nothing. */
    ServiceDefinition definition(String service) throws IOException {
        ServiceDefinition definition = swarm.service(null, service).definition();
        var annotations = new TreeMap<>(definition.annotations());
        annotations.remove("docker.unchanged-updates");
        return definition.annotations(annotations);
    }

    JsonNode inspect(String service) throws IOException {
        return api.get("/services/" + service).expect(200).json();
    }

    JsonNode shown(String service) throws IOException {
        return inspect(service).path("Spec");
    }

    /** Returns the target of an update that names the service's current version. */
    String updateTarget(String service) throws IOException {
        return "/services/" + service + "/update?version=" + inspect(service).at("/Version/Index");
    }

    Reply send(String service, JsonNode spec) throws IOException {
        return api.post(updateTarget(service), spec);
    }

    /** Reads a service, and sends it back with other fields, as {@link #with} takes them. */
    ServiceDefinition update(String service, String... fields) throws IOException {
        assertThat(send(service, with(shown(service), fields))
                        .expect(200)
                        .json()
                        .path("Warnings"))
                .isEmpty();
        return definition(service);
    }

    String networkId(String name) throws IOException {
        return swarm.networks().stream()
                .filter(network -> network.name().equals(name))
                .findFirst()
                .orElseThrow()
                .id();
    }

    @Override
    public void close() throws IOException {
        api.close();
    }
}
