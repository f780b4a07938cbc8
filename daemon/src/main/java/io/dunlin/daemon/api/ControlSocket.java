package io.dunlin.daemon.api;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The daemon's control socket. The socket stays open across node restarts; only its route table is replaced.
 * Thread-safe.
 */
public final class ControlSocket implements AutoCloseable {
    private final Supervisor supervisor;
    private final Path path;
    private final RouteTable hostRoutes;
    private volatile @Nullable ControlServer server; // writes are guarded by this

    /**
     * Creates an unbound control socket. The first call to {@link #serve} or {@link #serveHostOnly} binds it.
     *
     * @param hostRoutes the daemon-level routes, which are available even when no node is running
     */
    public ControlSocket(Supervisor supervisor, Path path, RouteTable hostRoutes) {
        this.supervisor = supervisor;
        this.path = path;
        this.hostRoutes = hostRoutes;
    }

    public Path path() {
        return path;
    }

    /** Returns the supervisor of this server, and of those that query it. */
    public Supervisor supervisor() {
        return supervisor;
    }

    /**
     * Serves a node's routes in addition to the daemon-level routes, until {@link #serveHostOnly} is called. A node
     * route overrides a daemon-level route with the same name.
     *
     * @throws BadInput if another node is listening at the path, or the path exists and is not a socket
     */
    public synchronized void serve(RouteTable nodeRoutes) throws IOException {
        route(hostRoutes.and(nodeRoutes), "");
    }

    /**
     * Like {@link #serve}, for a node that can answer only some requests yet.
     *
     * @param reason the error message returned for all other requests
     */
    public synchronized void servePartly(RouteTable nodeRoutes, String reason) throws IOException {
        route(hostRoutes.and(nodeRoutes), reason);
    }

    /**
     * Serves only the daemon-level routes. Used while no node is running.
     *
     * @param reason the error message returned for all other requests
     */
    public synchronized void serveHostOnly(String reason) throws IOException {
        route(hostRoutes, reason);
    }

    private void route(RouteTable routes, String fallback) throws IOException {
        ControlServer current = server == null ? ControlServer.start(supervisor, routes, path) : server;
        current.setRoutes(routes, fallback);
        server = current;
    }

    /**
     * Executes a query in-process. Used by the metrics endpoint and the web UI.
     *
     * @throws BadInput if no node is currently available; the message gives the reason
     */
    public <R> R query(Request<R> request) throws IOException {
        return runningServer().query(request);
    }

    /** Fails as {@link #query} does if no node is currently available. */
    public void requireNode() {
        var _ = runningServer();
    }

    private ControlServer runningServer() {
        ControlServer current;
        synchronized (this) {
            current = server;
        }
        if (current == null) {
            throw new BadInput("the node is starting: try again in a moment");
        }
        return current;
    }

    /** Returns one message for each internal error that has recently been recurring. */
    public List<String> recentErrors() {
        ControlServer current = server;
        return current == null ? List.of() : current.recentErrors();
    }

    @Override
    public synchronized void close() throws IOException {
        if (server != null) {
            server.close();
        }
    }
}
