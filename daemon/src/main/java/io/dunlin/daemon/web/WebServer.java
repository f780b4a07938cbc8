package io.dunlin.daemon.web;

import io.dunlin.daemon.api.HttpResponse;
import io.dunlin.daemon.api.HttpStatus;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.local.HttpRequest;
import io.dunlin.node.local.LineChannel;
import io.dunlin.node.local.LocalServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Answers requests that only read, one for each connection. */
public final class WebServer implements AutoCloseable {
    /** Browsers open up to six, and a few people may look at once. */
    static final int MOST_CONNECTIONS = 64;

    /** A browser's cookies for the same host may come along. */
    private static final int LONGEST_LINE = 16 << 10;

    /** For the whole exchange. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** What there is to be read. */
    interface Site {
        /**
         * Answers a request that changes nothing.
         *
         * @throws BadInput there is nothing to be told now; the message says why
         */
        HttpResponse answer(HttpRequest request) throws IOException;
    }

    private final LocalServer server;

    private WebServer(LocalServer server) {
        this.server = server;
    }

    /**
     * Listens from now on.
     *
     * @param listen port 0: any that is free
     * @throws BadInput if the host does not have the address, or the port is taken
     */
    static WebServer start(HostPort listen, Site site) {
        return start(listen, site, PATIENCE);
    }

    static WebServer start(HostPort listen, Site site, Duration patience) {
        try {
            return new WebServer(LocalServer.start(
                    "web",
                    new InetSocketAddress(listen.host(), listen.port()),
                    MOST_CONNECTIONS,
                    patience,
                    (server, connection) -> server.within(connection, () -> {
                        exchange(connection, site);
                        return site;
                    })));
        } catch (IOException | RuntimeException e) {
            throw new BadInput(listen + ": " + OneLine.of(e), e);
        }
    }

    /** Where it listens. */
    public InetSocketAddress address() throws IOException {
        return (InetSocketAddress) server.address();
    }

    private static void exchange(SocketChannel connection, Site site) throws IOException {
        try (var lines = new LineChannel(connection, LONGEST_LINE)) {
            Optional<String> first = lines.read();
            if (first.isEmpty()) {
                return; // browsers open spare connections
            }
            HttpRequest request;
            try {
                request = HttpRequest.read(first.get(), lines, 0);
            } catch (IllegalArgumentException e) {
                HttpResponse.error(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()))
                        .writeTo(connection, true);
                return;
            }
            answer(request, site).writeTo(connection, !request.method().equals("HEAD"));
        }
    }

    private static HttpResponse answer(HttpRequest request, Site site) throws IOException {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return HttpResponse.error(HttpStatus.METHOD_NOT_ALLOWED, "there is only something to read")
                    .with(Map.of("Allow", "GET, HEAD"));
        }
        try {
            return site.answer(request);
        } catch (BadInput e) {
            return HttpResponse.error(HttpStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    /** Stops listening, and lets go of whoever is connected. */
    @Override
    public void close() throws IOException {
        server.close();
    }
}
