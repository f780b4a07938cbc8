package io.dunlin.runners.containers;

import io.dunlin.docker.engine.EngineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The container engine that a host has. */
record HostEngine(TaskEngine api, Wiring wiring) {
    static final String DOCKER = "docker.sock";
    static final String PODMAN = "podman.sock";

    /**
     * Connects to the first of the sockets that exists.
     *
     * @param run the host's runtime directory
     * @throws IOException if none exists
     */
    static HostEngine find(List<Path> sockets, Path run) throws IOException {
        Path socket = sockets.stream()
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IOException((sockets.size() == 1 ? "there is no " : "there is neither ")
                        + sockets.stream().map(Path::toString).collect(Collectors.joining(" nor "))
                        + ": start Docker, or \"systemctl enable --now podman.socket\""))
                .toRealPath(); // the package podman-docker links the one to the other
        var api = new TaskEngine(new EngineClient(socket));
        return new HostEngine(
                api,
                socket.endsWith(PODMAN) ? new PodmanWiring(api, run.resolve("dunlin-podman")) : new DockerWiring(api));
    }
}
