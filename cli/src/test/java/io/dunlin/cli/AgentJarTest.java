package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentJarTest {
    @Test
    void aPackageHasTheAgentBesideTheProgram(@TempDir Path home) throws IOException {
        Path agent = Files.createFile(home.resolve("dunlin-agent.jar"));
        assertThat(AgentJar.of(home.resolve("overlay-node.jar"))).isEqualTo(agent);
    }

    @Test
    void aCheckoutHasTheAgentInItsModule(@TempDir Path home) throws IOException {
        Path agent = Files.createFile(
                Files.createDirectories(home.resolve("agent/target")).resolve("dunlin-agent.jar"));
        assertThat(AgentJar.of(home.resolve("cli/target/overlay-node.jar"))).isEqualTo(agent);
        assertThat(AgentJar.of(home.resolve("examples/target/overlay-node.jar")))
                .isEqualTo(agent);
    }

    @Test
    void aMissingAgentIsReportedWithARemedy(@TempDir Path home) {
        assertThatThrownBy(() -> AgentJar.of(home.resolve("lib/dunlin/overlay-node.jar")))
                .isInstanceOf(BadInput.class)
                .hasMessageContainingAll(
                        home.resolve("lib/dunlin/dunlin-agent.jar").toString(), "separate jar", "reinstall");
    }
}
