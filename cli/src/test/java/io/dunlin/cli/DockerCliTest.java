package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.overlay.input.BadInput;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

/** Tests which command lines go to Docker's CLI, and how it is run. */
@Timeout(60)
class DockerCliTest {
    @TempDir
    Path directory;

    private static List<String> words(String line) {
        return line.isEmpty() ? List.of() : List.of(line.split(" "));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void theClientGetsTheSocketAndTheArgumentsAndItsExitCodeIsReturned() throws Exception {
        Path program = Files.writeString(directory.resolve("docker"), """
                #!/bin/sh
                printf '%s\\n' "$@" "tls=$DOCKER_TLS_VERIFY" "tag=$TAG" >"$0.log"
                exit 64
                """);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        var environment = Map.of("PATH", "/nonexistent:" + directory, "DOCKER_TLS_VERIFY", "1", "TAG", "7");

        assertThat(DockerCli.find(environment, "it").run("/a.sock", List.of("info", "{{json .}}")))
                .isEqualTo(64);
        assertThat(Files.readAllLines(directory.resolve("docker.log")))
                .containsExactly("--host", "unix:///a.sock", "info", "{{json .}}", "tls=", "tag=7");
    }

    @Test
    void withoutTheClientTheErrorSaysHowToGetIt() throws Exception {
        Files.createDirectory(directory.resolve("docker"));
        assertThatThrownBy(() -> DockerCli.find(Map.of("PATH", directory.toString()), "overlay-node stack"))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("overlay-node stack needs Docker's CLI")
                .hasMessageContaining("docker-ce-cli");
    }

    @ParameterizedTest
    @CsvSource({
        "service inspect --format={{.ID}} web, '', service inspect --format={{.ID}} web",
        "--debug node ls --node a -f role=worker --format {{.ID}}, --debug --node a, node ls -f role=worker --format {{.ID}}",
        "service tasks --control=/c --format {{.ID}} tasks, --control=/c, service ps --format {{.ID}} tasks",
        "info -f {{.ID}}, '', info -f {{.ID}}"
    })
    void aTemplateGoesToDockerWithoutTheOptionsThatSelectTheNode(String line, String own, String docker) {
        var arguments = DockerArguments.of(words(line));
        assertThat(arguments.hasTemplate()).isTrue();
        assertThat(arguments).isEqualTo(new DockerArguments(words(own), words(docker)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "info",
                "service ls --format json",
                "service ls --format {{.ID}} --help",
                "service ps -f name={{a}} web",
                "service create --hostname {{.Node.ID}} image --format {{.ID}}",
                "exec -- docker info --format {{.ID}}",
                "service inspect -- --format={{.ID}}"
            })
    void otherCommandLinesStayHere(String line) {
        assertThat(DockerArguments.of(words(line)).hasTemplate()).isFalse();
    }

    @Test
    void stackPassesOnOptionsThatItDoesNotDeclare() {
        String[] line = "stack up -c - --node a --detach=false -q --future value shop".split(" ", -1);
        ParseResult parsed = OverlayNodeCommand.neededBy(line).parseArgs(line);
        DockerCommand command = parsed.asCommandLineList().getLast().getCommand();
        assertThat(command.arguments()).isEqualTo(words("stack up -c - --detach=false -q --future value shop"));
    }
}
