package io.dunlin.runners.containers;

import io.dunlin.docker.engine.EngineClient;
import io.dunlin.runners.containers.engine.TaskEngine;
import io.dunlin.runners.programs.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The host's container engine: its API client, the way its containers attach to networks, and its finished runs. */
record HostEngine(TaskEngine api, Wiring wiring, FinishedRuns finished) {
    static final String DOCKER = "docker.sock";
    static final String PODMAN = "podman.sock";

    /**
     * Connects to the first of the sockets that exists.
     *
     * @param run the host's runtime directory
     * @throws IOException if none exists
     */
    static HostEngine find(List<Path> sockets, Path run, Consumer<String> log) throws IOException {
        Path socket = sockets.stream()
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IOException("no container engine socket at "
                        + sockets.stream().map(Path::toString).collect(Collectors.joining(" or "))
                        + ": start Docker, or run \"systemctl enable --now podman.socket\""))
                .toRealPath(); // the podman-docker package makes docker.sock a link to Podman's socket
        var api = new TaskEngine(new EngineClient(socket), socket.endsWith(PODMAN));
        Wiring wiring = api.isPodman() ? new PodmanWiring(api, run.resolve("dunlin-podman")) : new DockerWiring(api);
        return new HostEngine(api, wiring, new FinishedRuns(api, log));
    }

    /** Removes the files that the node keeps on the host for a task's running container. */
    void removeFiles(String task) throws IOException {
        new SecretFiles(task).remove();
        wiring.removeFiles(task);
    }
}
