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
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client for the Docker Engine API on a Unix socket. Each request uses its own connection and HTTP/1.0, so the
 * response is not chunked and ends when the connection closes. Paths carry no API version, so the daemon uses its
 * latest one. Thread-safe; all methods block.
 *
 * @param socket the path of the daemon's socket, such as {@code /run/docker.sock}
 */
public record EngineClient(Path socket) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int MAX_RESPONSE_SIZE = 8 << 20;
    private static final int BUFFER_SIZE = 1 << 16;
    private static final int FIRST_ERROR = 400;

    /**
     * Sends a GET request and returns the JSON response.
     *
     * @param path the request path, including any query string
     * @param limit the timeout for the whole request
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
        byte[] content = body == null ? new byte[0] : JSON.writeValueAsBytes(body);
        String head = method + " " + path + " HTTP/1.0\r\nHost: docker\r\n" + headers
                + "Content-Type: application/json\r\nContent-Length: " + content.length + "\r\n\r\n";
        var connection = new Connection(socket, limit);
        try {
            connection.send(head.getBytes(StandardCharsets.US_ASCII), content);
            var response = new BufferedInputStream(connection, BUFFER_SIZE);
            int status;
            InputStream answer;
            try {
                HttpHead received = HttpHead.read(response::read, BUFFER_SIZE);
                status = received.status();
                answer = received.body(response);
            } catch (ProtocolException | EOFException e) {
                throw connection.failed(e);
            }
            if (status >= FIRST_ERROR) {
                String request = method + " " + path;
                throw new EngineException(status, request, reason(readBody(answer, request), "HTTP status " + status));
            }
            return answer;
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
