package io.dunlin.daemon.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.common.http.HttpHead;
import io.dunlin.common.http.HttpStatus;
import io.dunlin.daemon.api.reply.ReplyJson;
import io.dunlin.node.local.LineChannel;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;

/**
 * The framing of requests and replies on one connection: either newline-delimited JSON, or the same JSON over
 * {@linkplain HttpFraming HTTP}.
 */
interface Framing {
    /**
     * The parser of requests. It is initialized when the first client connects, which avoids loading about 250 classes at node
     * startup.
     */
    JsonMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    // Each token costs memory, so large requests have the same token limit as ordinary ones.
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxTokenCount(ControlServer.MAX_REQUEST_BYTES)
                            .build())
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** Newline-delimited JSON framing: one line for the request and one line for each reply. */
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
        return HttpHead.isRequestLine(first) ? new HttpFraming() : LINES;
    }

    /**
     * Reads a request.
     *
     * @param first the first line of the connection
     * @param lines the rest of the connection
     * @throws BadInput if the request is malformed
     */
    JsonNode request(String first, LineChannel lines) throws IOException;

    /** Returns whether the client may only run read-only queries, which is the case for HTTP GET. */
    boolean isReadOnly();

    /**
     * Returns the response header, which is written before the first reply. It is empty if the framing has no header.
     */
    String head(HttpStatus status);

    /** Formats one reply as JSON, unless the client requested another format. */
    default String line(Object value) throws JsonProcessingException {
        return ReplyJson.MAPPER.writeValueAsString(value);
    }
}
