package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Program;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Shows that the comparison of {@link EngineApiDifferentialNamespaceTest} can fail. */
class EngineApiDifferencesTest {
    private static final String LIST = """
            # The engines have different versions.
            $ docker node ls*
            - h1 20.*
            + h1 0.*
            [newest] + only with another client
            """;

    private final EngineApiDifferences differences = new EngineApiDifferences(LIST, "debian");

    private void compare(String command, String docker, int status, String dunlin) {
        differences.compare(
                command,
                EngineApiTranscript.of(new Program.Result(List.of(), 0, docker)),
                EngineApiTranscript.of(new Program.Result(List.of(), status, dunlin)));
    }

    @Test
    void aDifferenceIsAcceptedOnlyForTheListedCommands() {
        compare("docker node ls", "h1   20.10", 0, "h1 0.3");
        assertThat(differences.findings()).isEmpty();

        compare("docker info", "h1 20.10", 1, "h1 0.3");
        assertThat(differences.findings()).containsExactly("$ docker info\n- exit 0\n- h1 20.10\n+ exit 1\n+ h1 0.3");
    }

    @Test
    void anAcceptedDifferenceMustOccur() {
        compare("docker node ls", "h1 20.10", 0, "");
        assertThat(differences.findings()).containsExactly("accepted, but did not occur: + h1 0.*");
    }

    @Test
    void jsonIsComparedByValueWithoutIdsAndTimes() {
        compare(
                "docker inspect",
                "[{\"ID\": \"%s\", \"At\": \"2026-01-02T03:04:05.6Z\", \"Ports\": [80]}]".formatted("a".repeat(25)),
                0,
                "[{\"Ports\": [81], \"ID\": \"%s\", \"At\": \"2027-01-02T03:04:05Z\"}]".formatted("b".repeat(25)));
        assertThat(differences.findings()).first().isEqualTo("$ docker inspect\n- Ports[0] = 80\n+ Ports[0] = 81");
    }
}
