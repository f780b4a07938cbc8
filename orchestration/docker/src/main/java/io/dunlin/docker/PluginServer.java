package io.dunlin.docker;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.http.HttpRequest;
import io.dunlin.common.http.HttpResponse;
import io.dunlin.common.http.HttpStatus;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.local.LineChannel;
import io.dunlin.node.local.LocalServer;
import io.dunlin.node.local.SocketFile;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Serves the Docker daemon's plugin requests: {@code POST /DRIVER.CALL} with a JSON body, one request per connection. A
 * failed request gets an error message, which Docker shows to the user.
 */
final class PluginServer implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int MAX_CONNECTIONS = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The maximum request size in bytes, enough for a container with a thousand published ports and its labels. */
    private static final int MAX_REQUEST_SIZE = 1 << 18;

    private static final SocketFile.Purpose PURPOSE = new SocketFile.Purpose(
            "plugin socket", "\"docker\" in the configuration file", "a different Docker runtime directory");

    private final LocalServer server;

    /** Handles plugin requests. */
    @FunctionalInterface
    interface RequestHandler {
        /**
         * Handles a request.
         *
         * @param name the method, such as {@code NetworkDriver.Join}
         * @return the response, or empty if the method is unknown
         */
        Optional<ObjectNode> respond(String name, JsonNode request) throws IOException;
    }

    PluginServer(Supervisor supervisor, Path socket, RequestHandler handler, RandomGenerator random)
            throws IOException {
        this.server = LocalServer.start(
                supervisor,
                "docker",
                socket,
                PURPOSE,
                random,
                MAX_CONNECTIONS,
                TIMEOUT,
                (server, connection) -> serve(server, connection, handler));
    }

    private static void serve(LocalServer server, SocketChannel connection, RequestHandler handler) throws IOException {
        try (var lines = new LineChannel(connection, MAX_REQUEST_SIZE)) {
            Optional<String> first = server.withTimeout(connection, lines::read);
            if (first.isEmpty()) {
                return;
            }
            HttpResponse response = answer(server, connection, first.get(), lines, handler);
            server.withTimeout(connection, () -> {
                response.writeTo(connection, true);
                return true;
            });
        }
    }

    private static HttpResponse answer(
            LocalServer server, SocketChannel connection, String first, LineChannel lines, RequestHandler handler)
            throws IOException {
        try {
            HttpRequest request = server.withTimeout(connection, () -> lines.readHttpRequest(first));
            return respond(request.target(), server.withTimeout(connection, () -> lines.readBody(request)), handler);
        } catch (ProtocolException e) {
            return respond(HttpStatus.BAD_REQUEST, error(e));
        }
    }

    private static HttpResponse respond(String target, String body, RequestHandler handler) {
        try {
            return handler.respond(target.substring(1), body.isBlank() ? JSON.createObjectNode() : JSON.readTree(body))
                    .map(result -> respond(HttpStatus.OK, result))
                    .orElseGet(() -> respond(
                            HttpStatus.NOT_FOUND, JSON.createObjectNode().put("Err", "unknown method: " + target)));
        } catch (JacksonException e) {
            return respond(HttpStatus.BAD_REQUEST, error(e));
            // Always send an error response. Without one, Docker would keep retrying for half a minute.
        } catch (IOException | RuntimeException e) {
            return respond(HttpStatus.OK, error(e));
        }
    }

    /**
     * Returns an error response. Docker reads {@code Err} from network drivers and {@code Error} from IPAM drivers, so
     * both are set.
     */
    private static ObjectNode error(Exception e) {
        String reason = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        return JSON.createObjectNode().put("Err", reason).put("Error", reason);
    }

    private static HttpResponse respond(HttpStatus status, ObjectNode body) {
        return new HttpResponse(status, "application/vnd.docker.plugins.v1.2+json", Map.of(), body + "\n");
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
