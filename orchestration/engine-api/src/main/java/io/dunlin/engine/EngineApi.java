package io.dunlin.engine;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.engine.assembly.EngineSocket;
import io.dunlin.engine.host.EmbeddedHost;
import io.dunlin.swarm.SwarmNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves Docker's Engine API for an embedded {@link SwarmNode}, so that Docker's CLI and other tools can manage its
 * swarm:
 *
 * <pre>{@code
 * try (EngineApi api = EngineApi.serve(node, Path.of("/run/myprogram/docker.sock"))) {
 *     // DOCKER_HOST=unix:///run/myprogram/docker.sock docker service ls
 * }
 * }</pre>
 *
 * <p>A client of the socket controls the swarm and the host's container engine, so only its owner may open it. A missing
 * directory is created, and a socket that nothing listens on is replaced. Thread-safe.
 */
public final class EngineApi implements AutoCloseable {
    private final Path socket;
    private final EngineSocket server;

    private EngineApi(SwarmNode node, Path socket, @Nullable Path engineSocket) throws IOException {
        var host = new EmbeddedHost(Objects.requireNonNull(node, "node"), engineSocket, DefaultListener.PLAIN);
        this.socket = socket.toAbsolutePath();
        this.server = EngineSocket.start(host, this.socket, "the argument of EngineApi.serve");
    }

    /**
     * Serves the swarm's part of the API. Requests about containers, images and volumes are refused.
     *
     * @param node the node, which the caller still owns
     * @throws IOException if the socket is in use or cannot be created
     */
    public static EngineApi serve(SwarmNode node, Path socket) throws IOException {
        return new EngineApi(node, socket, null);
    }

    /**
     * Serves the swarm's part of the API, and passes all other requests to a container engine.
     *
     * @param node the node, which the caller still owns
     * @param engineSocket the engine's socket, such as {@code /var/run/docker.sock}; the engine may start later
     * @throws IllegalArgumentException if both sockets have the same path
     * @throws IOException if the socket is in use or cannot be created
     */
    public static EngineApi serve(SwarmNode node, Path socket, Path engineSocket) throws IOException {
        if (socket.toAbsolutePath()
                .normalize()
                .equals(engineSocket.toAbsolutePath().normalize())) {
            throw new IllegalArgumentException(
                    "the Engine API socket " + socket + " is also the container engine's: choose another path");
        }
        return new EngineApi(node, socket, engineSocket);
    }

    /** Returns the absolute path of the socket. */
    public Path socket() {
        return socket;
    }

    /** Removes the socket and closes all connections. The socket's directory and the node are not affected. */
    @Override
    public void close() throws IOException {
        server.close();
    }
}
