package io.dunlin.docker.engine;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.http.HttpHead;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client for the Docker Engine API on a Unix socket. It sends the node's own requests, and those that the node
 * makes for a client of its Engine API. Each request has its own connection. Thread-safe; all requests block.
 *
 * <p>The {@linkplain EngineVersions API version} is cached. The daemon can be replaced at any time, so a request that
 * gets the status 400 is sent again if the version has changed.
 */
public final class EngineClient {
    static final JsonMapper JSON = new JsonMapper();
    static final String PING = "/_ping";

    private static final int BUFFER_SIZE = 1 << 16;
    private static final int BAD_REQUEST = 400;

    /** A response in this protocol is not chunked, and ends when the connection closes. */
    private static final String HTTP_1_0 = "HTTP/1.0";

    private final Locator socket;
    private final Map<String, String> headers;
    private final EngineVersions versions = new EngineVersions(this);

    /** Finds the engine's socket for each connection. */
    @FunctionalInterface
    public interface Locator {
        Path find() throws IOException;
    }

    /** Creates a client for a socket such as {@code /run/docker.sock}, without connecting. */
    public EngineClient(Path socket) {
        this(() -> socket, Map.of());
    }

    /** Creates a client that adds the given headers to each request. */
    public EngineClient(Locator socket, Map<String, String> headers) {
        this.socket = socket;
        this.headers = headers;
    }

    public EngineVersions versions() {
        return versions;
    }

    /**
     * Sends a GET request and returns the JSON response.
     *
     * @param path the request path, including any query string
     * @param limit the timeout for the whole request, and for a negotiation before it
     * @throws EngineException if the daemon responds with an error
     * @throws IOException if the daemon is unreachable, or the request times out
     */
    public JsonNode get(String path, Duration limit) throws IOException {
        return request("GET", path, null, limit);
    }

    /** Sends a POST request and returns the JSON response. See {@link #get} for the parameters and exceptions. */
    public JsonNode post(String path, @Nullable ObjectNode body, Duration limit) throws IOException {
        return request("POST", path, body, limit);
    }

    /**
     * Pulls an image. The daemon responds immediately, and then streams progress messages.
     *
     * @param credentials the registry credentials in the Engine API's {@code AuthConfig} form, or null for none
     * @throws IOException if the request fails, or the last progress message reports an error
     */
    public void pull(String path, @Nullable ObjectNode credentials, Duration limit) throws IOException {
        JsonNode last;
        // The progress messages of a large image exceed the limit for a response, so they are parsed one at a time.
        try (InputStream progress =
                sendOwn("POST", path, authHeader(credentials), null, limit).body()) {
            last = lastJsonValue(JSON.createParser(progress));
        }
        if (last.has("errorDetail") || last.has("error")) { // "error" is deprecated since API 1.48.
            throw new IOException(last.path("errorDetail")
                    .path("message")
                    .asText(last.path("error").asText("the pull failed")));
        }
    }

    /** Sends a GET request that the daemon answers by asking a registry. See {@link #pull} for the credentials. */
    public JsonNode getFromRegistry(String path, @Nullable ObjectNode credentials, Duration limit) throws IOException {
        return JSON.readTree(sendOwn("GET", path, authHeader(credentials), null, limit)
                .readAll()
                .body());
    }

    private static Map<String, String> authHeader(@Nullable ObjectNode credentials) throws IOException {
        return credentials == null
                ? Map.of()
                : Map.of("X-Registry-Auth", Base64.getUrlEncoder().encodeToString(JSON.writeValueAsBytes(credentials)));
    }

    /** Sends a DELETE request and returns the JSON response. */
    public JsonNode delete(String path, Duration limit) throws IOException {
        return request("DELETE", path, null, limit);
    }

    /**
     * Sends a GET request and returns the response body as a stream, for responses that are not JSON and may be of any
     * length. The caller must close the stream.
     *
     * @param limit the timeout for sending the request and reading the whole response
     */
    public InputStream open(String path, Duration limit) throws IOException {
        return sendOwn("GET", path, Map.of(), null, limit).body();
    }

    /** Sends a POST request and returns the response body as a stream. See {@link #open(String, Duration)}. */
    public InputStream open(String path, ObjectNode body, Duration limit) throws IOException {
        return sendOwn("POST", path, Map.of(), body, limit).body();
    }

    /** Sends a request with the supported version closest to the given one, and returns the answer whatever its status. */
    public EngineReply send(Optional<ApiVersion> version, EngineRequest request, Duration limit) throws IOException {
        return exchange(() -> versions.prefix(version, limit), request, HTTP_1_0, limit)
                .readAll();
    }

    /**
     * Sends a GET request whose answer may never end. Closing the stream, or interrupting its reader, ends the request.
     * The answer is chunked, so reading fails if the engine stops in the middle of it.
     *
     * @param limit the timeout for the head of the answer
     */
    public InputStream follow(ApiVersion version, String path, Duration limit) throws IOException {
        var request = new EngineRequest("GET", path);
        Response response = exchange(() -> versions.prefix(Optional.of(version), limit), request, "HTTP/1.1", limit)
                .orThrow(request);
        response.connection().cancelTimeout();
        return response.body();
    }

    /** Opens a connection without a timeout, on which the caller speaks HTTP itself. */
    public SocketChannel connect() throws IOException {
        Path path = socket.find();
        var channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        Connection.connect(channel, path);
        return channel;
    }

    private JsonNode request(String method, String path, @Nullable ObjectNode body, Duration limit) throws IOException {
        EngineReply reply = sendOwn(method, path, Map.of(), body, limit).readAll();
        // Jackson's parser for bytes would refuse malformed UTF-8, which the output of a health check may contain.
        return lastJsonValue(JSON.createParser(new String(reply.body(), StandardCharsets.UTF_8)));
    }

    /** Sends one of the node's own requests, and returns the response if it is not an error. */
    private Response sendOwn(
            String method, String path, Map<String, String> extra, @Nullable ObjectNode body, Duration limit)
            throws IOException {
        var all = new HashMap<>(extra);
        all.put("Content-Type", "application/json");
        byte[] content = body == null ? new byte[0] : JSON.writeValueAsBytes(body);
        var request = new EngineRequest(method, path, all.entrySet(), content);
        boolean needsVersion = !path.equals(PING) && !path.startsWith("/v1.");
        return exchange(() -> needsVersion ? versions.ownPrefix(limit) : "", request, HTTP_1_0, limit)
                .orThrow(request);
    }

    @FunctionalInterface
    private interface VersionPrefix {
        String get() throws IOException;
    }

    private Response exchange(VersionPrefix prefix, EngineRequest request, String protocol, Duration limit)
            throws IOException {
        String used = prefix.get();
        Response response = exchangeOnce(request.head(used, protocol, headers), request.body(), limit);
        if (response.status() != BAD_REQUEST) {
            return response;
        }
        Response refusal = response.buffer();
        String current = prefix.get();
        return current.equals(used)
                ? refusal
                : exchangeOnce(request.head(current, protocol, headers), request.body(), limit);
    }

    private Response exchangeOnce(byte[] head, byte[] body, Duration limit) throws IOException {
        var connection = new Connection(limit);
        try {
            connection.send(socket.find(), head, body);
            var input = new BufferedInputStream(connection, BUFFER_SIZE);
            try {
                HttpHead received = HttpHead.read(input::read, BUFFER_SIZE);
                var response = new Response(received.status(), received.headers(), received.body(input), connection);
                versions.observe(response.status(), response.headers().get("api-version"));
                return response;
            } catch (ProtocolException | EOFException e) {
                throw connection.failed(e);
            }
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** A response whose body must be read or closed. */
    private record Response(int status, Map<String, String> headers, InputStream body, Connection connection) {
        EngineReply readAll() throws IOException {
            try {
                return new EngineReply(status, headers, body);
            } catch (ProtocolException | EOFException e) {
                throw connection.failed(e);
            }
        }

        /** Reads the body into memory, which closes the connection. */
        Response buffer() throws IOException {
            return new Response(
                    status, headers, new ByteArrayInputStream(readAll().body()), connection);
        }

        Response orThrow(EngineRequest request) throws IOException {
            if (status >= BAD_REQUEST) {
                throw new EngineException(
                        status,
                        request.method() + " " + request.target(),
                        readAll().message());
            }
            return this;
        }
    }

    /**
     * Returns the last JSON value in a response body. A streamed response has several values, and the last one reports
     * the outcome.
     */
    private static JsonNode lastJsonValue(JsonParser values) throws IOException {
        JsonNode last = JSON.createObjectNode();
        try (values) {
            while (values.nextToken() != null) {
                last = JSON.readTree(values);
            }
        }
        return last;
    }
}
