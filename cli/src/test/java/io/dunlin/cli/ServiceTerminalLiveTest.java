package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the service commands on a pseudo-terminal, which util-linux's {@code script} provides. */
@Tag("slow")
@Timeout(180)
class ServiceTerminalLiveTest {
    private static final int CTRL_C = 3;

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    private MemoryCommands node;

    @BeforeEach
    void start() throws IOException {
        node = new MemoryCommands(directory);
        assumeTrue(Program.isInstalled("script"), "script is not installed");
    }

    @AfterEach
    void stop() throws IOException {
        processes.forEach(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
        processes.forEach(Process::destroyForcibly);
        node.close();
    }

    private Process type(String line) throws IOException {
        String command = OwnProgram.command(node.arguments(line)).stream()
                .map(word -> "'" + word + "'")
                .collect(joining(" "));
        // A shell that starts the tests in the background makes them ignore SIGINT, and children inherit that.
        var script = new ProcessBuilder(
                        "script",
                        "-qefc",
                        "exec env --default-signal=INT " + command,
                        directory.resolve("typescript").toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("screen").toFile());
        script.environment().put("TERM", "xterm");
        script.environment().put("SHELL", "/bin/sh");
        script.environment().put("DOCKER_CONFIG", directory.toString());
        processes.add(script.start());
        return processes.getLast();
    }

    private String screen() {
        try {
            return new String(Files.readAllBytes(directory.resolve("screen")), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String finish(Process process, int code) throws InterruptedException {
        assertThat(process.waitFor()).as(this::screen).isEqualTo(code);
        return screen();
    }

    @Test
    void commandsShowProgressAndTablesOnATerminal() throws IOException, InterruptedException {
        String auth = Base64.getEncoder().encodeToString("ada:hunter2".getBytes(UTF_8));
        Files.writeString(directory.resolve("config.json"), "{\"auths\":{\"r.example\":{\"auth\":\"" + auth + "\"}}}");
        String created = finish(
                type("service create --name web --replicas 2 --update-monitor 1s --with-registry-auth r.example/web"),
                0);
        assertThat(created)
                .contains("web: converged, 2 of 2 tasks running", "web.2 on m1: running")
                .containsPattern("\u001b\\[\\dA");
        assertThat(node.started.getFirst().registryCredentials())
                .contains(RegistryCredentials.of("r.example", "ada", "hunter2"));
        assertThat(created
                        + node.ok("service inspect --json web")
                        + node.ok("service ps --json web")
                        + node.ok("secret ls"))
                .doesNotContain("hunter2", auth);

        assertThat(finish(type("service ls"), 0))
                .containsPattern("ID +NAME +MODE +REPLICAS +IMAGE +PORTS +NETWORKS")
                .containsPattern("[a-z0-9]{25} +web +replicated +2/2 +r.example/web +- +ingress");
        assertThat(finish(type("service scale -d web=3"), 0)).startsWith("ingress/web: ");

        Process update = type("service update --update-monitor 1h --image v2 web");
        await(this::screen, () -> screen().contains("of 3 tasks updated"));
        update.getOutputStream().write(CTRL_C);
        update.getOutputStream().flush();
        finish(update, 130);
        assertThat(node.ok("service inspect web")).contains("of image v2", "update: updating");
    }
}
