package io.dunlin.runners.containers;

import io.dunlin.docker.engine.EngineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The container engine that a host has. */
record HostEngine(TaskEngine api, Wiring wiring) {
    private static final String PODMAN = "podman.sock";

    /**
     * Finds Docker, or else Podman, by their sockets.
     *
     * @param run the host's run-time directory
     * @throws IOException if there is neither
     */
    static HostEngine find(Path run) throws IOException {
        Path docker = run.resolve("docker.sock");
        Path podman = run.resolve("podman").resolve(PODMAN);
        Path socket = Stream.of(docker, podman)
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IOException("there is neither " + docker + " nor " + podman
                        + ": start Docker, or \"systemctl enable --now podman.socket\""))
                .toRealPath(); // the package podman-docker links the one to the other
        var api = new TaskEngine(new EngineClient(socket));
        return new HostEngine(
                api,
                socket.endsWith(PODMAN) ? new PodmanWiring(api, run.resolve("dunlin-podman")) : new DockerWiring(api));
    }
}
