package io.dunlin.engine.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.docker.engine.EngineReply;
import io.dunlin.engine.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** What a {@link Handler} answers. */
public sealed interface Response {
    /** Sends the request to the host's engine, whose answer the client gets. The handler may have read the body. */
    Response PASS = new Pass();

    /** The type of {@link #PASS}. */
    record Pass() implements Response {}

    /** An answer whose body is known in advance. */
    @SuppressWarnings("ArrayRecordComponent") // the body is handed over, and never compared
    record Complete(int status, Map<String, String> headers, byte[] body) implements Response {
        /** Returns a copy with an additional header. */
        public Complete withHeader(String name, String value) {
            Map<String, String> all = new LinkedHashMap<>(headers);
            all.put(name, value);
            return new Complete(status, all, body);
        }
    }

    /** An answer with status 200 whose body is sent in chunks. */
    record Streamed(String contentType, Body body) implements Response {}

    /** Produces the body of a streamed answer. */
    @FunctionalInterface
    interface Body {
        /**
         * Writes the body. The headers have been sent, and the thread is interrupted when the client disconnects or
         * the server closes.
         *
         * @param out a buffered stream for one thread at a time; it blocks while the client does not read
         */
        void writeTo(OutputStream out) throws IOException, InterruptedException;
    }

    static Complete json(int status, JsonNode body) {
        return new Complete(status, Map.of("Content-Type", "application/json"), Json.line(body));
    }

    static Complete text(int status, String body) {
        return new Complete(
                status, Map.of("Content-Type", "text/plain; charset=utf-8"), body.getBytes(StandardCharsets.UTF_8));
    }

    static Complete empty(int status) {
        return new Complete(status, Map.of(), new byte[0]);
    }

    /** Returns an error in Docker's format. */
    static Complete error(int status, String message) {
        return json(status, Json.object().put("message", message));
    }

    /** Returns a streamed answer. The body is always called, exactly once, so it can release what the handler opened. */
    static Streamed stream(String contentType, Body body) {
        return new Streamed(contentType, body);
    }

    /** Returns the status, content type and body of an answer of the host's engine. */
    static Complete of(EngineReply reply) {
        return new Complete(
                reply.status(),
                reply.header("Content-Type")
                        .map(type -> Map.of("Content-Type", type))
                        .orElse(Map.of()),
                reply.body());
    }
}
