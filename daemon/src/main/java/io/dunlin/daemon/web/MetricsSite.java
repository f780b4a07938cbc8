package io.dunlin.daemon.web;

import io.dunlin.daemon.api.ControlDesk;
import io.dunlin.daemon.api.HttpResponse;
import io.dunlin.daemon.api.HttpStatus;
import io.dunlin.daemon.api.request.NodeRequests.GetMetrics;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.local.HttpRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/** What {@code run --metrics} serves: {@code /metrics}, in the format that the scraper asks for. */
public final class MetricsSite implements WebServer.Site {
    /** Where scrapers look. */
    public static final String PATH = "/metrics";

    private final ControlDesk desk;

    /** Empty where the port is open to the network: scrapers use any of the host's names there, and anyone can connect directly. */
    private final Optional<HostCheck> host;

    private MetricsSite(ControlDesk desk, Optional<HostCheck> host) {
        this.desk = desk;
        this.host = host;
    }

    /**
     * Serves it from now on.
     *
     * @param desk answers once there is a node
     * @throws io.dunlin.daemon.errors.BadInput if the host does not have the address, or the port is taken
     */
    public static WebServer serve(HostPort listen, ControlDesk desk) {
        InetAddress address = new InetSocketAddress(listen.host(), listen.port()).getAddress();
        boolean isLoopback = address != null && address.isLoopbackAddress();
        return WebServer.start(
                listen,
                new MetricsSite(desk, isLoopback ? Optional.of(new HostCheck(listen.host())) : Optional.empty()));
    }

    @Override
    public HttpResponse answer(HttpRequest request) throws IOException {
        // Browsers always send the header, so a client without one is not a victim of DNS rebinding.
        String name = request.headers().get("host");
        if (name != null && host.isPresent() && !host.get().allows(name)) {
            return HttpResponse.error(
                    HttpStatus.FORBIDDEN,
                    "on the loopback interface, request metrics by address, by localhost, or by the name given to --metrics");
        }
        if (!request.path().equals(PATH)) {
            return HttpResponse.error(HttpStatus.NOT_FOUND, "metrics are at " + PATH);
        }
        TextFormat format = TextFormat.accepted(request.headers().get("accept"));
        return HttpResponse.ok(
                format.contentType(), desk.query(GetMetrics.of(format)).text());
    }
}
