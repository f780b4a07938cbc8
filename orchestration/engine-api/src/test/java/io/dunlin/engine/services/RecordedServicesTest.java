package io.dunlin.engine.services;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmNetworkSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Replays requests of Docker's CLI 28, and compares the answers with those that Docker 20.10 gave. */
class RecordedServicesTest {
    @Test
    void aSpecificationReadsBackExactlyAsDockerReturnsItAndCanBeSentAgain() throws IOException {
        try (var services = new Services();
                InputStream in = getClass().getResourceAsStream("docker-20.10.jsonl")) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            for (String name : List.of("public", "shop_outer", "shop_inner")) {
                text = text.replace(
                        "@" + name + "@",
                        services.swarm
                                .createNetwork(SwarmNetworkSpec.named(name))
                                .id());
            }
            String page = services.swarm
                    .createConfig("shop_page", new byte[1], Map.of())
                    .id();
            text = text.replace("@shop_page@", page)
                    .replace("@pw@", services.swarm.secret("pw").id())
                    .replace("@cf@", services.swarm.config("cf").id());
            assertThat(text.lines()).hasSize(4);

            for (String line : text.lines().toList()) {
                JsonNode recorded = Json.parse(line.getBytes(StandardCharsets.UTF_8));
                ServiceDefinition created = services.create(recorded.get("request"));
                String name = created.spec().name();

                // Comparing text also compares the order of the fields, which "docker service inspect" shows.
                assertThat(services.shown(name))
                        .hasToString(recorded.get("spec").toString());
                if (recorded.has("specWithDefaults")) {
                    assertThat(services.shown(name + "?insertDefaults=true"))
                            .hasToString(recorded.get("specWithDefaults").toString());
                }
                assertThat(services.send(name, recorded.get("request"))
                                .expect(200)
                                .json())
                        .hasToString("{\"Warnings\":null}");
                assertThat(services.definition(name)).usingRecursiveComparison().isEqualTo(created);
            }
        }
    }
}
