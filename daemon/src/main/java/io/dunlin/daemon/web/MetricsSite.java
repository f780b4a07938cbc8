package io.dunlin.daemon.web;

import io.dunlin.common.http.HttpRequest;
import io.dunlin.common.http.HttpResponse;
import io.dunlin.common.http.HttpStatus;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.api.request.NodeRequests.GetMetrics;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.metrics.TextFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Serves {@code /metrics} for {@code run --metrics}, in the format that the scraper requests. */
public final class MetricsSite implements WebServer.Site {
    public static final String PATH = "/metrics";

    private final ControlSocket controlSocket;

    /**
     * The Host header check, present only if the server listens on loopback. On other addresses the check is skipped,
     * because scrapers may use any of the host's DNS names. It would also add no protection there, since anyone can
     * connect directly.
     */
    private final Optional<HostCheck> host;

    private MetricsSite(ControlSocket controlSocket, Optional<HostCheck> host) {
        this.controlSocket = controlSocket;
        this.host = host;
    }

    /**
     * Starts the metrics server.
     *
     * @param controlSocket answers queries once the node has started
     * @throws io.dunlin.overlay.input.BadInput if the listen address is not local or the port is in use
     */
    public static WebServer serve(HostPort listen, ControlSocket controlSocket) {
        InetAddress address = new InetSocketAddress(listen.host(), listen.port()).getAddress();
        boolean isLoopback = address != null && address.isLoopbackAddress();
        return WebServer.start(
                controlSocket.supervisor(),
                listen,
                new MetricsSite(
                        controlSocket, isLoopback ? Optional.of(new HostCheck(listen.host())) : Optional.empty()));
    }

    @Override
    public HttpResponse respond(HttpRequest request) throws IOException {
        // A request without a Host header is allowed: browsers always send one, so it cannot be a DNS rebinding attack.
        String name = request.headers().get("host");
        if (name != null && host.isPresent() && !host.get().allows(name)) {
            return HttpResponse.error(
                    HttpStatus.FORBIDDEN,
                    "invalid Host header: on the loopback interface, use an IP address, localhost, or the name given to --metrics");
        }
        if (!request.path().equals(PATH)) {
            return HttpResponse.error(HttpStatus.NOT_FOUND, "metrics are at " + PATH);
        }
        TextFormat format = TextFormat.accepted(request.headers().get("accept"));
        return HttpResponse.ok(
                format.contentType(), controlSocket.query(GetMetrics.of(format)).text());
    }
}
