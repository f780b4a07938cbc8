package io.dunlin.engine.assembly;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.engine.events.SwarmFollower;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.engine.server.ApiServer;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.local.LocalServer;
import io.dunlin.node.local.SocketFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Random;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The Engine API of one node on a Unix socket that is created with mode 0600. Starting it only binds the socket and
 * begins to record the swarm's events: the routes, Netty and Jackson are loaded when the first client connects.
 * Thread-safe.
 */
public final class EngineSocket implements Closeable {
    private static final String DAEMON_SETTING = "--engine-api, or \"engineApi\" in node.yaml";

    /** Docker never closes an idle connection, and some client libraries fail on a pooled one that was closed. */
    private static final Duration IDLE_TIMEOUT = Duration.ofDays(365);

    // All other classes of this module receive these as arguments.
    private static final Supplier<InstantSource> SYSTEM_CLOCK = InstantSource::system;
    private static final Supplier<RandomGenerator> SYSTEM_RANDOM = Random::new;

    private final EngineHost host;
    private final Path path;
    private final InstantSource clock;
    private final SwarmFollower follower;
    private final LocalServer listener;

    // Guarded by this.
    private @Nullable ApiServer server;
    private boolean isClosed;

    private EngineSocket(EngineHost host, Path path, String setting, InstantSource clock, RandomGenerator random)
            throws IOException {
        this.host = host;
        this.path = path;
        this.clock = clock;
        this.follower = new SwarmFollower(host, clock);
        this.listener = LocalServer.start(
                Supervisor.of(host),
                "engine-api",
                path,
                new SocketFile.Purpose("Engine API socket", setting, "another path (" + setting + ")"),
                random,
                ApiServer.MAX_CONNECTIONS,
                IDLE_TIMEOUT,
                (local, connection) -> server().serve(local, connection));
    }

    /** Listens at a path that the daemon's configuration has chosen. */
    public static EngineSocket start(EngineHost host, Path path) throws IOException {
        return start(host, path, DAEMON_SETTING);
    }

    /**
     * Listens at a path. A missing directory is created, and a socket that nothing listens on is replaced.
     *
     * @param setting where the user can change the path, for error messages
     * @throws io.dunlin.node.local.SocketTakenException if the path is in use or cannot be created
     */
    public static EngineSocket start(EngineHost host, Path path, String setting) throws IOException {
        var socket = new EngineSocket(host, path, setting, SYSTEM_CLOCK.get(), SYSTEM_RANDOM.get());
        socket.follower.start();
        return socket;
    }

    private synchronized ApiServer server() throws ClosedChannelException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
        if (server == null) {
            var engine = new HostEngine(host::engineSocket, path);
            var routes = new Routes(host, engine, follower, clock);
            server = new ApiServer(
                    routes.router(), engine, host.log(), () -> host.overlay().map(OverlayNode::limits));
        }
        return server;
    }

    /** Removes the socket and closes all connections. The directory stays, since containers may have it mounted. */
    @Override
    public synchronized void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (follower;
                var _ = server) {
            listener.close();
        }
    }
}
