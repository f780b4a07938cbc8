package io.dunlin.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/** Locates the clients of the Engine API: Debian's Docker CLI, and those that {@code orchestration/docker/fetch-clients} unpacks. */
final class EngineApiClients {
    /** The Engine API socket of a node on a {@link DockerHost}. */
    static final String NODE_SOCKET = "/run/dunlin/engine/docker.sock";

    static final Path DEBIAN_CLI = Path.of("/usr/bin/docker");
    static final Path NEWEST_CLI = fetched("docker");
    static final Path TRAEFIK = fetched("traefik");
    static final Path PROMETHEUS = fetched("prometheus");
    static final Path NODE_MODULES = fetched("node_modules");

    private EngineApiClients() {}

    private static Path fetched(String program) {
        String named = System.getenv("XDG_CACHE_HOME");
        Path cache =
                named == null || named.isBlank() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(named);
        return cache.resolve("dunlin/clients").resolve(program);
    }

    /** Skips the test, with the reason, unless Debian's Python SDK and dockerode are installed. */
    static void assumeLibrariesAvailable() {
        Assumptions.assumeTrue(
                Files.isDirectory(Path.of("/usr/lib/python3/dist-packages/docker")), "python3-docker is not installed");
        Assumptions.assumeTrue(
                Files.isDirectory(NODE_MODULES.resolve("dockerode")),
                "dockerode is missing: run orchestration/docker/fetch-clients");
    }

    /** Skips the test, with the reason, unless this machine can run a {@link DockerHost} and has the given clients. */
    static void assumeAvailable(Path... clients) {
        Optional<String> obstacle = DockerHost.obstacle("curl");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        for (Path client : clients) {
            Assumptions.assumeTrue(
                    Files.isExecutable(client), () -> client + " is missing: run orchestration/docker/fetch-clients");
        }
    }
}
