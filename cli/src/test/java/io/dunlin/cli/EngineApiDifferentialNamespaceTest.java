package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the commands of {@code commands.txt} with Docker's CLI against a real Docker daemon in swarm mode and against a
 * node, and compares their exit codes and output. Every difference must be listed in {@code differences.txt}, and every
 * listed one must occur. The two hosts are on separate networks, so that they can have the same name and address.
 *
 * <p>Docker's Python SDK and dockerode are compared in the same way, with {@code library-commands.txt}. With
 * {@code flags-commands.txt}, the node gets its services from {@code overlay-node service} instead of Docker's CLI.
 *
 * <p>The normalized output of each host is written to {@code target/engine-api}.
 */
@Tag("slow")
class EngineApiDifferentialNamespaceTest {
    private static final String WAIT = "until ";
    private static final String MUST_FAIL = "! ";

    private enum Server {
        DOCKER,
        DUNLIN
    }

    /** Thrown if Docker's own daemon stops answering, which says nothing about Dunlin. */
    private static final class ReferenceLostException extends IOException {
        private static final long serialVersionUID = 1;

        ReferenceLostException(String command, String log) {
            super("Docker's daemon stopped answering during: " + command + "\n" + log);
        }
    }

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"debian", "newest"})
    void theCliPrintsTheSameAsWithDocker(String client) throws IOException, InterruptedException, ExecutionException {
        Path cli = client.equals("debian") ? EngineApiClients.DEBIAN_CLI : EngineApiClients.NEWEST_CLI;
        EngineApiClients.assumeAvailable(cli);
        compare(cli, client, "commands.txt", "differences.txt");
    }

    @Test
    void clientLibrariesReadTheSameAsWithDocker() throws IOException, InterruptedException, ExecutionException {
        EngineApiClients.assumeAvailable(EngineApiClients.DEBIAN_CLI);
        EngineApiClients.assumeLibrariesAvailable();
        Files.createSymbolicLink(directory.resolve("node_modules"), EngineApiClients.NODE_MODULES);
        Files.createSymbolicLink(directory.resolve("python3"), Path.of("/usr/bin/python3")); // It has the SDK.
        compare(EngineApiClients.DEBIAN_CLI, "libraries", "library-commands.txt", "library-differences.txt");
    }

    @Test
    void theFlagsOfServicesMeanTheSameAsInDocker() throws IOException, InterruptedException, ExecutionException {
        EngineApiClients.assumeAvailable(EngineApiClients.NEWEST_CLI);
        Assumptions.assumeTrue(Program.isInstalled("docker-registry"), "docker-registry is not installed");
        var _ = PrivateRegistry.write(directory.resolve("registry"));
        Path launcher = Files.writeString(
                directory.resolve("overlay-node"),
                "#!/bin/sh\nexec '" + String.join("' '", OwnProgram.command()) + "' \"$@\"\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        compare(EngineApiClients.NEWEST_CLI, "flags", "flags-commands.txt", "flags-differences.txt");
    }

    private void compare(Path cli, String client, String commandsFile, String differencesFile)
            throws IOException, InterruptedException, ExecutionException {
        Files.createSymbolicLink(directory.resolve("docker"), cli);
        for (String file : List.of("functions.sh", "stack.yml", "sdk.py", "dockerode.js", "observe.py")) {
            Files.writeString(directory.resolve(file), resource(file));
        }
        List<String> script = resource(commandsFile)
                .replaceAll(" \\\\\n +", " ")
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();

        List<List<String>> docker;
        List<List<String>> dunlin;
        try (var threads = Executors.newFixedThreadPool(2)) {
            Future<List<List<String>>> reference = threads.submit(() -> runReference(client, script));
            Future<List<List<String>>> ours = threads.submit(() -> run(Server.DUNLIN, client, script));
            docker = reference.get();
            dunlin = ours.get();
        }

        var differences = new EngineApiDifferences(resource(differencesFile), client);
        List<String> commands =
                script.stream().filter(line -> !line.startsWith(WAIT)).toList();
        for (int i = 0; i < commands.size(); i++) {
            differences.compare(commands.get(i), docker.get(i), dunlin.get(i));
        }
        assertThat(differences.findings())
                .withFailMessage(
                        () -> "Docker (-) and Dunlin (+) differ:\n" + String.join("\n", differences.findings()))
                .isEmpty();
    }

    /** Docker 20.10 can exit while it removes a stack on a busy machine, so the reference gets a second attempt. */
    private List<List<String>> runReference(String client, List<String> script) throws IOException {
        try {
            return run(Server.DOCKER, client, script);
        } catch (ReferenceLostException e) {
            System.out.println(e.getMessage());
            Files.move(directory.resolve(Server.DOCKER.name()), directory.resolve("first-attempt"));
            return run(Server.DOCKER, client, script);
        }
    }

    /** Runs the script on a new host, and returns the transcript of each line that is not a wait. */
    private List<List<String>> run(Server server, String client, List<String> script) throws IOException {
        Path file = Files.createDirectories(Path.of("target", "engine-api")).resolve(client + "-" + server + ".txt");
        try (var log = new PrintStream(file.toFile(), UTF_8);
                var lab = new NamespaceLab(1500);
                var host = new DockerHost(lab, Files.createDirectory(directory.resolve(server.name())), 1)) {
            host.run("hostname", "h1").orFail();
            if (server == Server.DOCKER) {
                host.startSwarmDaemon();
            } else {
                host.startDaemon();
                host.startSwarmNode("waits: no node runs here yet");
            }
            host.importBusybox();
            var results = new ArrayList<List<String>>();
            for (String line : script) {
                if (line.startsWith(WAIT)) {
                    String condition = line.substring(WAIT.length()) + " || not_yet";
                    await(
                            () -> {
                                String state = server + ": " + line + "\n"
                                        + shell(server, host, "describe").output() + host.logTail();
                                log.println(state);
                                return state;
                            },
                            () -> shell(server, host, condition).status() == 0);
                    continue;
                }
                boolean mustFail = line.startsWith(MUST_FAIL);
                Program.Result result = shell(server, host, mustFail ? line.substring(MUST_FAIL.length()) : line);
                results.add(EngineApiTranscript.of(result));
                log.println("$ " + line + "\n" + String.join("\n", results.getLast()));
                if (server == Server.DOCKER) {
                    if (result.status() != 0 && host.run("docker", "version").status() != 0) {
                        throw new ReferenceLostException(line, host.logText("dockerd"));
                    }
                    // Otherwise a mistyped command would fail in the same way on both hosts, and test nothing.
                    assertThat(result.status() != 0)
                            .as("Docker fails: %s%n%s", line, result.output())
                            .isEqualTo(mustFail);
                }
            }
            return results;
        }
    }

    private Program.Result shell(Server server, DockerHost host, String command) {
        return host.run(
                "env",
                "--ignore-environment",
                "--chdir=" + directory,
                "PATH=" + directory + ":" + System.getenv("PATH"),
                "HOME=" + directory.resolve(server.name()),
                "DOCKER_HOST=unix://" + (server == Server.DOCKER ? "/run/docker.sock" : EngineApiClients.NODE_SOCKET),
                "bash",
                "-c",
                ". ./functions.sh; " + command);
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = EngineApiDifferentialNamespaceTest.class.getResourceAsStream("engine-api/" + name)) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
        }
    }
}
