package io.dunlin.engine.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A complete answer of the host's engine. */
public final class EngineReply {
    private final int status;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final byte[] body;

    EngineReply(int status, Iterable<Map.Entry<String, String>> headers, byte[] body) {
        this.status = status;
        this.body = body;
        headers.forEach(header -> this.headers.putIfAbsent(header.getKey(), header.getValue()));
    }

    public int status() {
        return status;
    }

    /** Returns whether the status is 2xx. */
    public boolean isSuccess() {
        return status / 100 == 2;
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    /** Parses the body into a new tree. An empty body gives a missing node. */
    public JsonNode json() throws IOException {
        return Json.parseAnswer(body);
    }

    /** Returns the message of an error. */
    public String message() {
        String text = new String(body, StandardCharsets.UTF_8).strip();
        try {
            return json().path("message").asText(text);
        } catch (IOException e) {
            return text; // some errors are plain text
        }
    }

    /**
     * Returns this answer if it is a success.
     *
     * @throws ApiException with the engine's status and message otherwise
     */
    public EngineReply orThrow() {
        if (!isSuccess()) {
            throw new ApiException(status, message());
        }
        return this;
    }

    /** Returns the status, content type and body as an answer for the client. */
    public Response.Complete toResponse() {
        return new Response.Complete(
                status,
                header("Content-Type").map(type -> Map.of("Content-Type", type)).orElse(Map.of()),
                body);
    }
}
