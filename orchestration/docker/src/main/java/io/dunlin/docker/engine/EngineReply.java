package io.dunlin.docker.engine;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A complete answer of the engine. */
public final class EngineReply {
    private static final int MAX_BYTES = 32 << 20;

    private final int status;
    private final Map<String, String> headers;
    private final byte[] body;

    /** Reads the body, and closes it. The names of the headers are in lower case. */
    EngineReply(int status, Map<String, String> headers, InputStream content) throws IOException {
        this.status = status;
        this.headers = headers;
        try (content) {
            this.body = content.readNBytes(MAX_BYTES + 1);
        }
        if (body.length > MAX_BYTES) {
            throw new IOException("the answer of the host's container engine is larger than " + MAX_BYTES + " bytes");
        }
    }

    public int status() {
        return status;
    }

    /** Returns whether the status is 2xx. */
    public boolean isSuccess() {
        return status / 100 == 2;
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    /** Returns the body, without copying it. */
    public byte[] body() {
        return body;
    }

    /** Parses the body into a new tree. An empty body gives a missing node. */
    public JsonNode json() throws IOException {
        try {
            return EngineClient.JSON.readTree(body);
        } catch (JsonProcessingException e) {
            // The parser's message quotes the answer, which may hold a container's environment.
            JsonLocation at = e.getLocation();
            throw new IOException("the answer is not valid JSON"
                    + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()));
        }
    }

    /** Returns the message of an error. */
    public String message() {
        String text = new String(body, StandardCharsets.UTF_8).strip();
        try {
            return json().path("message").asText(text.isEmpty() ? "HTTP status " + status : text);
        } catch (IOException _) {
            return text; // Some errors are plain text.
        }
    }
}
