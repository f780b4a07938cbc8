package io.dunlin.daemon.web;

import io.dunlin.daemon.api.HttpResponse;
import io.dunlin.daemon.api.HttpStatus;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.local.HttpRequest;
import io.dunlin.node.local.LineChannel;
import io.dunlin.node.local.LocalServer;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A minimal HTTP server for GET and HEAD that handles one request per connection. */
public final class WebServer implements AutoCloseable {
    /** The maximum number of concurrent connections, enough for several browsers that open six connections each. */
    static final int MAX_CONNECTIONS = 64;

    /**
     * The maximum length of a header line, in bytes. The limit is generous because a browser also sends any cookies
     * that it has stored for the same host.
     */
    private static final int MAX_LINE_BYTES = 16 << 10;

    /** The timeout for a complete request and response. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The content that the server provides. */
    interface Site {
        /**
         * Returns the response to a read-only request.
         *
         * @throws BadInput if the content is temporarily unavailable; the message says why
         */
        HttpResponse respond(HttpRequest request) throws IOException;
    }

    private final LocalServer server;

    private WebServer(LocalServer server) {
        this.server = server;
    }

    /**
     * Starts the server.
     *
     * @param listen the listen address; port 0 selects a free port
     * @throws BadInput if the listen address is not local or the port is in use
     */
    static WebServer start(HostPort listen, Site site) {
        return start(listen, site, TIMEOUT);
    }

    static WebServer start(HostPort listen, Site site, Duration timeout) {
        try {
            return new WebServer(LocalServer.start(
                    "web",
                    new InetSocketAddress(listen.host(), listen.port()),
                    MAX_CONNECTIONS,
                    timeout,
                    (server, connection) -> server.withTimeout(connection, () -> {
                        exchange(connection, site);
                        return site;
                    })));
        } catch (IOException | RuntimeException e) {
            throw new BadInput(listen + ": " + OneLine.of(e), e);
        }
    }

    public InetSocketAddress address() throws IOException {
        return (InetSocketAddress) server.address();
    }

    private static void exchange(SocketChannel connection, Site site) throws IOException {
        try (var lines = new LineChannel(connection, MAX_LINE_BYTES)) {
            Optional<String> first = lines.read();
            if (first.isEmpty()) {
                return; // browsers open speculative connections and may close them without a request
            }
            HttpRequest request;
            try {
                request = HttpRequest.read(first.get(), lines, 0);
            } catch (IllegalArgumentException e) {
                HttpResponse.error(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()))
                        .writeTo(connection, true);
                return;
            }
            respond(request, site).writeTo(connection, !request.method().equals("HEAD"));
        }
    }

    private static HttpResponse respond(HttpRequest request, Site site) throws IOException {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return HttpResponse.error(HttpStatus.METHOD_NOT_ALLOWED, "only GET and HEAD are supported")
                    .with(Map.of("Allow", "GET, HEAD"));
        }
        try {
            return site.respond(request);
        } catch (BadInput e) {
            return HttpResponse.error(HttpStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    /** Stops listening and closes all connections. */
    @Override
    public void close() throws IOException {
        server.close();
    }
}
