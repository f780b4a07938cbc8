package io.dunlin.daemon.web;

import io.dunlin.common.http.HttpRequest;
import io.dunlin.common.http.HttpResponse;
import io.dunlin.common.http.HttpStatus;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.api.reply.ReplyJson;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.request.FlowRequests.GetServiceMap;
import io.dunlin.daemon.api.request.NodeRequests.GetStats;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Serves the read-only web UI for {@code run --ui}: a node status page, and the {@code status}, {@code stats}, swarm and
 * service map data that the page displays. Security headers restrict the page to its own scripts and origin, and prevent other sites
 * from reading it.
 */
public final class PageSite implements WebServer.Site {
    private static final String INDEX = "index.html";
    private static final List<String> FILES = List.of(
            INDEX,
            "style.css",
            "icon.svg",
            "main.js",
            "model.js",
            "sources.js",
            "health.js",
            "filter.js",
            "command.js",
            "swarm.js",
            "map.js",
            "services.js",
            "graph.js",
            "layout.js",
            "lists.js",
            "chart.js",
            "dom.js",
            "text.js");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    /** The control API queries that the page uses, by URL path. */
    private static final Map<String, Request<?>> QUERIES =
            Map.of("/v1/status", new GetStatus(), "/v1/stats", new GetStats());

    private static final Map<String, String> SECURITY_HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none';"
                    + " form-action 'none'; frame-ancestors 'none'",
            "Cross-Origin-Resource-Policy",
            "same-origin",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Referrer-Policy",
            "no-referrer",
            "Cache-Control",
            "no-store");

    private static final Duration OVERVIEW_LIFETIME = Duration.ofSeconds(1);

    /** A service map takes a query to every node, so it lasts longer in a larger cluster. */
    private static final Duration MAP_LIFETIME = Duration.ofSeconds(2);

    private static final Duration MAP_LIFETIME_PER_NODE = Duration.ofMillis(50);

    private final HostCheck host;
    private final ControlSocket controlSocket;
    private final Supplier<Optional<SwarmControl>> swarm;
    private final Map<String, HttpResponse> files = new HashMap<>();
    private final SharedResponse overview = new SharedResponse(this::overview);
    private final SharedResponse serviceMap = new SharedResponse(this::serviceMap);

    private PageSite(HostCheck host, ControlSocket controlSocket, Supplier<Optional<SwarmControl>> swarm)
            throws IOException {
        this.swarm = swarm;
        this.host = host;
        this.controlSocket = controlSocket;
        for (String name : FILES) {
            try (var in = PageSite.class.getResourceAsStream(name)) {
                byte[] bytes = Objects.requireNonNull(in, () -> name + " is missing from the class path")
                        .readAllBytes();
                String text = new String(bytes, StandardCharsets.UTF_8);
                String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
                files.put("/" + name, HttpResponse.ok(Objects.requireNonNull(type), text));
            }
        }
        files.put("/", Objects.requireNonNull(files.get("/" + INDEX)));
    }

    /**
     * Starts the web UI server.
     *
     * @param listen the listen address; if it has a host name, browsers may use that name
     * @param controlSocket answers queries once the node has started
     * @param swarm supplies the swarm of the running node, if it is in one
     * @throws io.dunlin.overlay.input.BadInput if the listen address is not local or the port is in use
     */
    public static WebServer serve(HostPort listen, ControlSocket controlSocket, Supplier<Optional<SwarmControl>> swarm)
            throws IOException {
        return WebServer.start(
                controlSocket.supervisor(), listen, new PageSite(new HostCheck(listen.host()), controlSocket, swarm));
    }

    @Override
    public HttpResponse respond(HttpRequest request) throws IOException {
        if (!host.allows(request.headers().get("host"))) {
            return HttpResponse.error(
                    HttpStatus.FORBIDDEN,
                    "invalid Host header: use an IP address, localhost, or the name given to \"overlay-node run --ui\"");
        }
        Request<?> query = QUERIES.get(request.path());
        if (query != null) {
            return json(controlSocket.query(query));
        }
        if (request.path().equals("/v1/overview")) {
            return overview.get();
        }
        if (request.path().equals("/v1/service-map")) {
            return serviceMap.get();
        }
        HttpResponse file = files.get(request.path());
        return file == null ? HttpResponse.error(HttpStatus.NOT_FOUND, "page not found") : file.with(SECURITY_HEADERS);
    }

    private SharedResponse.Fresh overview() throws IOException {
        controlSocket.requireNode(); // A node that is starting has no swarm yet, but may belong to one.
        SwarmOverview current = swarm.get()
                .map(control -> SwarmOverview.of(control, Instant.now()))
                .orElse(SwarmOverview.NONE);
        return new SharedResponse.Fresh(json(current), OVERVIEW_LIFETIME);
    }

    private SharedResponse.Fresh serviceMap() throws IOException {
        ServiceMapReply map = controlSocket.query(new GetServiceMap());
        return new SharedResponse.Fresh(json(map), MAP_LIFETIME.plus(MAP_LIFETIME_PER_NODE.multipliedBy(map.nodes())));
    }

    private static HttpResponse json(Object value) throws IOException {
        return HttpResponse.ok(HttpResponse.JSON, ReplyJson.MAPPER.writeValueAsString(value))
                .with(SECURITY_HEADERS);
    }
}
