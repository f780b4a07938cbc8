package io.dunlin.agent.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.agent.options.AgentOptions;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
    private static ConfigFile read(Path directory, String endpoints) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), """
                node: n
                dataPath: {address: 127.0.0.1}
                networks: [{name: job, endpoints: [%s]}]
                """.formatted(endpoints));
        return ConfigFile.read(file, AgentOptions.parse("", Map.of("DUNLIN_CONFIG", file.toString())), "n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"egress: {allow: []}", "sendRate: 20Mbit", "receiveRate: 20Mbit"})
    void onlyOtherEndpointsThanTheJvmsOwnMayHaveLimits(String limit, @TempDir Path directory) throws IOException {
        assertThatThrownBy(() -> read(directory, "{name: app, " + limit + "}"))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("endpoint \"app\" is this JVM, so it cannot have \"egress\"");

        ConfigFile file = read(directory, "{name: app}, {name: box, namespace: /run/netns/box, " + limit + "}");
        assertThat(file.endpoint().name()).isEqualTo("app");
    }
}
