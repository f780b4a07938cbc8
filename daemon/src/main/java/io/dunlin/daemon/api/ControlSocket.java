package io.dunlin.daemon.api;

import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.errors.BadInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The control socket of the daemon. It stays open while nodes start and stop, and switches between their routes. Thread-safe. */
public final class ControlSocket implements AutoCloseable {
    private final Path path;
    private final RouteTable hostRoutes;
    private volatile @Nullable ControlServer server; // written under this

    /**
     * Creates the object without opening the socket, which the first call of {@link #serve} or {@link #serveHostOnly} does.
     *
     * @param hostRoutes the routes that are served whether or not a node runs
     */
    public ControlSocket(Path path, RouteTable hostRoutes) {
        this.path = path;
        this.hostRoutes = hostRoutes;
    }

    public Path path() {
        return path;
    }

    /**
     * Serves a node's routes in addition to the host's, until {@link #serveHostOnly} is called. A node's route replaces a host route of the same name.
     *
     * @throws BadInput if a running node listens at the path, or the path is taken by something other than a socket
     */
    public synchronized void serve(RouteTable nodeRoutes) throws IOException {
        route(hostRoutes.and(nodeRoutes), "");
    }

    /**
     * Serves only the host's routes, for the time that no node runs.
     *
     * @param reason the error that every other request receives
     */
    public synchronized void serveHostOnly(String reason) throws IOException {
        route(hostRoutes, reason);
    }

    private void route(RouteTable routes, String fallback) throws IOException {
        ControlServer current = server == null ? ControlServer.start(routes, path) : server;
        current.setRoutes(routes, fallback);
        server = current;
    }

    /**
     * Executes a query on behalf of this process, for the metrics port and the web page.
     *
     * @throws BadInput if no node can answer at the moment; the message has the reason
     */
    public <R> R query(Request<R> request) throws IOException {
        ControlServer current;
        synchronized (this) {
            current = server;
        }
        if (current == null) {
            throw new BadInput("the node is starting: try again in a moment");
        }
        return current.query(request);
    }

    /** Returns one line for each internal error that has occurred repeatedly and recently. */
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
