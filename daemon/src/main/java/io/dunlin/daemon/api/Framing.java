package io.dunlin.daemon.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.local.HttpRequest;
import io.dunlin.node.local.LineChannel;
import java.io.IOException;

/** How requests and replies are framed on one connection: as lines of JSON, or as {@linkplain HttpFraming HTTP} with the same JSON. */
interface Framing {
    /** Created when the first client connects, which keeps some 250 classes out of a node's startup. */
    JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** One line of JSON for the request, and one for each reply. */
    Framing LINES = new Framing() {
        @Override
        public JsonNode request(String first, LineChannel lines) throws IOException {
            return JSON.readTree(first);
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public String head(HttpStatus status) {
            return "";
        }
    };

    /** Detects the framing from the first line of a connection. */
    static Framing of(String first) {
        return HttpRequest.isRequestLine(first) ? new HttpFraming() : LINES;
    }

    /**
     * Reads a request.
     *
     * @param first the first line of the connection
     * @param lines the rest of the connection
     * @throws BadInput if the request is malformed
     */
    JsonNode request(String first, LineChannel lines) throws IOException;

    /** Returns whether the request was sent in a way that permits only queries. */
    boolean isReadOnly();

    /** Returns the text that precedes the first line of the response. */
    String head(HttpStatus status);

    /** Formats one reply as JSON, unless the client requested another format. */
    default String line(Object value) throws JsonProcessingException {
        return JSON.writeValueAsString(value);
    }
}
