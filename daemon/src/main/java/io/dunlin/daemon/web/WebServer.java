package io.dunlin.daemon.web;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.local.HttpRequest;
import io.dunlin.node.local.LineChannel;
import io.dunlin.node.local.LocalServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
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
        WebAnswer answer(HttpRequest request) throws IOException;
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
                send(connection, WebAnswer.refused("400 Bad Request", String.valueOf(e.getMessage())), true);
                return;
            }
            send(connection, answer(request, site), !request.method().equals("HEAD"));
        }
    }

    private static WebAnswer answer(HttpRequest request, Site site) throws IOException {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return WebAnswer.refused("405 Method Not Allowed", "there is only something to read")
                    .with(Map.of("Allow", "GET, HEAD"));
        }
        try {
            return site.answer(request);
        } catch (BadInput e) {
            return WebAnswer.refused("503 Service Unavailable", String.valueOf(e.getMessage()));
        }
    }

    private static void send(SocketChannel connection, WebAnswer answer, boolean withBody) throws IOException {
        var head = ByteBuffer.wrap(answer.head().getBytes(StandardCharsets.ISO_8859_1));
        var body = ByteBuffer.wrap(withBody ? answer.body().getBytes(StandardCharsets.UTF_8) : new byte[0]);
        while (head.hasRemaining() || body.hasRemaining()) {
            connection.write(new ByteBuffer[] {head, body});
        }
        connection.shutdownOutput();
    }

    /** Stops listening, and lets go of whoever is connected. */
    @Override
    public void close() throws IOException {
        server.close();
    }
}
