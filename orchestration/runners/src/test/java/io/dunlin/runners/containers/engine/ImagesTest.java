package io.dunlin.runners.containers.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.TaskHealthCheck;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImagesTest {
    @ParameterizedTest
    @CsvSource({
        "https://index.docker.io/v1/, nginx:1.27, true",
        "docker.io, shop/api, true",
        "'', docker.io/shop/api, true",
        "Registry.example:5000, registry.example:5000/api@sha256:00, true",
        "localhost, localhost/api, true",
        "registry.example, registry.example:5000/api, false",
        "registry.example, registry.example.org/api, false",
        "registry.example, shop/registry.example, false",
        "registry.example, registry.example, false",
        "docker.io, registry.example/api, false",
        "'', registry.example/api, false"
    })
    void credentialsAreSentOnlyToTheirOwnRegistry(String server, String image, boolean isSent) {
        assertThat(Images.isFor(RegistryCredentials.of(server, "user", "password"), image))
                .isEqualTo(isSent);
    }

    private static Optional<List<String>> command(String config) throws IOException {
        return Images.healthCheck(new JsonMapper().readTree(config.replace('\'', '"')))
                .map(TaskHealthCheck::command);
    }

    @Test
    void readsEachFormOfHealthCheck() throws IOException {
        assertThat(command("{'Healthcheck': null}")).isEmpty();
        assertThat(command("{'Healthcheck': {'Test': ['NONE']}}")).isEmpty();
        assertThat(command("{'Healthcheck': {'Interval': 5}}")).contains(List.of());
        assertThat(command("{'Healthcheck': {'Test': ['CMD', 'a', 'b']}}")).contains(List.of("a", "b"));
        assertThat(command("{'Shell': ['bash', '-ec'], 'Healthcheck': {'Test': ['CMD-SHELL', 'a b']}}"))
                .contains(List.of("bash", "-ec", "a b"));
    }
}
