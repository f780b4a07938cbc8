package io.dunlin.daemon;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.api.reply.ExplainReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.request.NodeRequests.Explain;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.handlers.plane.LocalServices;
import io.dunlin.daemon.web.StatusSite;
import io.dunlin.daemon.web.WebServer;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.metrics.Exposition;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.overlay.Overlay;
import io.dunlin.overlay.input.BadInput;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Gives an {@link Overlay} the Java agent's means of diagnosis. None of them changes its state. Thread-safe.
 *
 * <pre>{@code
 * try (var socket = OverlayDiagnostics.openControlSocket(overlay);
 *         var port = OverlayDiagnostics.openStatusPort(overlay, new InetSocketAddress(9464))) {
 *     serve();
 * }
 * }</pre>
 */
public final class OverlayDiagnostics {
    private OverlayDiagnostics() {}

    /**
     * Answers the commands {@code status} and {@code explain} of {@code overlay-node} and of
     * {@code java -jar dunlin-agent.jar}, for the user of this JVM, until the result is closed.
     *
     * @throws IOException if no directory for the socket is writable, or a node of the same name has one
     */
    public static Closeable openControlSocket(Overlay overlay) throws IOException {
        OverlayNode node = overlay.node();
        try {
            Path path = ControlPath.checked(ControlPath.writable(node.name(), System.getenv()));
            var routes = new RouteTable(() -> List.of(
                    Route.of(GetStatus.class, _ -> status(node)),
                    Route.of(Explain.class, request -> explain(overlay, request))
                            .rejectingConflicts()));
            ControlServer server = ControlServer.start(node.supervisor(), routes, path);
            return server::close;
        } catch (BadInput e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static StatusReply status(OverlayNode node) {
        // A program opens its networks itself, so its desired state is empty.
        try (var loop = new ReconcileLoop(node.supervisor())) {
            var services = new LocalServices(node, NetworkReconciler.shared(node, loop, DefaultListener.PLAIN));
            return StatusReply.of(node, services.describeAll(), List.of());
        }
    }

    private static ExplainReply explain(Overlay overlay, Explain request) throws InterruptedException {
        if (request.from() != null || request.network() != null) {
            throw new BadInput("the client is always " + overlay + ": omit --from and --network");
        }
        return ExplainReply.of(overlay.explain(request.target()));
    }

    /**
     * Serves the {@linkplain Overlay#health() health} at {@code /livez} and {@code /readyz}, and Prometheus metrics at
     * {@code /metrics}, until the result is closed. Anyone who can reach the port can read them.
     *
     * @param listen an address and port on the host's network
     * @throws IOException if the address is not local, or the port is in use
     */
    public static Closeable openStatusPort(Overlay overlay, InetSocketAddress listen) throws IOException {
        try {
            WebServer server = StatusSite.serve(
                    overlay.node().supervisor(),
                    new HostPort(listen.getHostString(), listen.getPort()),
                    new Status(overlay));
            return server::close;
        } catch (BadInput e) {
            throw new IOException("cannot open the status port " + e.getMessage(), e);
        }
    }

    private record Status(Overlay overlay) implements StatusSite.Program {
        @Override
        public List<Problem> problems() {
            return overlay.health().problems();
        }

        @Override
        public Optional<String> whyNotReady() {
            return overlay.health().whyNotReady();
        }

        @Override
        public String metrics(TextFormat format) {
            return new Exposition(overlay.node()).text(format);
        }
    }
}
