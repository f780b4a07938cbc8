package io.dunlin.runners.containers;

import io.dunlin.docker.engine.EngineClient;
import io.dunlin.runners.containers.engine.TaskEngine;
import io.dunlin.runners.programs.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The host's container engine: its API client, the way its containers attach to networks, its finished runs, and their
 * mounts of the node's own API socket.
 */
record HostEngine(TaskEngine api, Wiring wiring, FinishedRuns finished, EngineApiMounts apiMounts) {
    static final String DOCKER = "docker.sock";
    static final String PODMAN = "podman.sock";

    /**
     * Connects to the first of the sockets that exists.
     *
     * @param run the host's runtime directory
     * @param engineApi the node's own Engine API socket, if it serves one
     * @throws IOException if none exists
     */
    static HostEngine find(List<Path> sockets, Path run, Optional<Path> engineApi, Consumer<String> log)
            throws IOException {
        Path socket = sockets.stream()
                .filter(each -> isEngine(each, engineApi))
                .findFirst()
                .orElseThrow(() -> new IOException("no container engine socket at "
                        + sockets.stream().map(Path::toString).collect(Collectors.joining(" or "))
                        + ": start Docker, or run \"systemctl enable --now podman.socket\""))
                .toRealPath(); // the podman-docker package makes docker.sock a link to Podman's socket
        var api = new TaskEngine(new EngineClient(socket), socket.endsWith(PODMAN));
        Wiring wiring = api.isPodman()
                ? new PodmanWiring(api, run.resolve("dunlin-podman"))
                : new DockerWiring(api, new DaemonDns(run));
        return new HostEngine(api, wiring, new FinishedRuns(api, log), new EngineApiMounts(api, engineApi, log));
    }

    /** Returns whether the socket exists and is not the node's own, to which a host may link Docker's path. */
    private static boolean isEngine(Path socket, Optional<Path> engineApi) {
        try {
            return Files.exists(socket) && (engineApi.isEmpty() || !Files.isSameFile(socket, engineApi.get()));
        } catch (IOException _) {
            return true; // The node's socket does not exist yet.
        }
    }

    /** Removes the files that the node keeps on the host for a task's running container. */
    void removeFiles(String task) throws IOException {
        new SecretFiles(task).remove();
        wiring.removeFiles(task);
    }
}
