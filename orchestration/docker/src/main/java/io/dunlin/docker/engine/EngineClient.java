package io.dunlin.docker.engine;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.http.HttpHead;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client for the Docker Engine API on a Unix socket. Each request uses its own connection and HTTP/1.0, so the
 * response is not chunked and ends when the connection closes. The API version is negotiated for each
 * request, because the daemon can be replaced at any time. Thread-safe; all methods block.
 *
 * @param socket the path of the daemon's socket, such as {@code /run/docker.sock}
 */
public record EngineClient(Path socket) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int MAX_RESPONSE_SIZE = 8 << 20;
    private static final int BUFFER_SIZE = 1 << 16;
    private static final int FIRST_ERROR = 400;
    private static final String PING = "/_ping";
    private static final Pattern VERSION = Pattern.compile("1\\.(\\d{1,4})");

    /** The newest API that this client has been checked against is 1.52, which is that of Docker 29. */
    private static final int MAX_MINOR_VERSION = 52;

    /**
     * Sends a GET request and returns the JSON response.
     *
     * @param path the request path, including any query string
     * @param limit the timeout for the whole request, and for the negotiation before it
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
        String header = credentials == null
                ? ""
                : "X-Registry-Auth: " + Base64.getUrlEncoder().encodeToString(JSON.writeValueAsBytes(credentials))
                        + "\r\n";
        JsonNode last;
        // The progress messages of a large image exceed the limit for a response, so they are parsed one at a time.
        try (InputStream progress = send("POST", path, header, null, limit)) {
            last = lastJsonValue(JSON.createParser(progress));
        }
        if (last.has("errorDetail") || last.has("error")) { // "error" is deprecated since API 1.48.
            throw new IOException(last.path("errorDetail")
                    .path("message")
                    .asText(last.path("error").asText("the pull failed")));
        }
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
        return send("GET", path, "", null, limit);
    }

    /** Sends a POST request and returns the response body as a stream. See {@link #open(String, Duration)}. */
    public InputStream open(String path, ObjectNode body, Duration limit) throws IOException {
        return send("POST", path, "", body, limit);
    }

    private JsonNode request(String method, String path, @Nullable ObjectNode body, Duration limit) throws IOException {
        try (InputStream response = send(method, path, "", body, limit)) {
            return lastJsonValue(JSON.createParser(readBody(response, method + " " + path)));
        }
    }

    private static String readBody(InputStream response, String request) throws IOException {
        byte[] all = response.readNBytes(MAX_RESPONSE_SIZE + 1);
        if (all.length > MAX_RESPONSE_SIZE) {
            throw new IOException(request + ": the response is longer than " + MAX_RESPONSE_SIZE + " bytes");
        }
        return new String(all, StandardCharsets.UTF_8);
    }

    /**
     * Returns the body of a successful response.
     *
     * @param headers additional header lines, each with its line break
     */
    private InputStream send(String method, String path, String headers, @Nullable ObjectNode body, Duration limit)
            throws IOException {
        String prefix = path.equals(PING) || path.startsWith("/v1.") ? "" : versionPrefix(limit);
        Response response = exchange(method, prefix + path, headers, body, limit);
        if (response.status() < FIRST_ERROR) {
            return response.body();
        }
        try (InputStream error = response.body()) {
            String request = method + " " + path;
            throw new EngineException(
                    response.status(), request, reason(readBody(error, request), "HTTP status " + response.status()));
        }
    }

    /** Returns the newest version that both sides know, as a path. Podman needs none, and has its own for its own paths. */
    private String versionPrefix(Duration limit) throws IOException {
        Response pong = exchange("GET", PING, "", null, limit);
        pong.body().close();
        Matcher version = VERSION.matcher(pong.headers().getOrDefault("api-version", ""));
        return version.matches() && !pong.headers().containsKey("libpod-api-version")
                ? "/v1." + Math.min(Integer.parseInt(version.group(1)), MAX_MINOR_VERSION)
                : "";
    }

    /** A response whose body must be closed. */
    private record Response(int status, Map<String, String> headers, InputStream body) {}

    private Response exchange(String method, String path, String headers, @Nullable ObjectNode body, Duration limit)
            throws IOException {
        byte[] content = body == null ? new byte[0] : JSON.writeValueAsBytes(body);
        String head = method + " " + path + " HTTP/1.0\r\nHost: docker\r\n" + headers
                + "Content-Type: application/json\r\nContent-Length: " + content.length + "\r\n\r\n";
        var connection = new Connection(socket, limit);
        try {
            connection.send(head.getBytes(StandardCharsets.US_ASCII), content);
            var response = new BufferedInputStream(connection, BUFFER_SIZE);
            try {
                HttpHead received = HttpHead.read(response::read, BUFFER_SIZE);
                return new Response(received.status(), received.headers(), received.body(response));
            } catch (ProtocolException | EOFException e) {
                throw connection.failed(e);
            }
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private static String reason(String body, String fallback) throws IOException {
        try {
            return lastJsonValue(JSON.createParser(body)).path("message").asText(fallback);
        } catch (JsonProcessingException _) {
            return fallback; // Podman answers an unknown path in plain text.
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
