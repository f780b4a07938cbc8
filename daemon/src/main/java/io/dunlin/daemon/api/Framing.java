package io.dunlin.daemon.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.local.HttpRequest;
import io.dunlin.node.local.LineChannel;
import java.io.IOException;

/** How a client speaks on its connection: a line of JSON each way, or {@linkplain HttpFraming HTTP} with the same JSON. */
interface Framing {

    /** Made when the first client speaks: its 250 classes are no part of a node's start. */
    JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** The outcome of a request, as an HTTP status (RFC 9110 section 15). */
    enum Status {
        DONE(200, "OK"),
        REFUSED(400, "Bad Request"),
        UNKNOWN(404, "Not Found"),
        FAILED(500, "Internal Server Error"),
        BUSY(503, "Service Unavailable");

        private final int code;
        private final String text;

        Status(int code, String text) {
            this.code = code;
            this.text = text;
        }

        String line() {
            return "HTTP/1.1 " + code + " " + text;
        }
    }

    /** A line of JSON each way. */
    Framing LINES = new Framing() {
        @Override
        public JsonNode request(String first, LineChannel lines) throws IOException {
            return JSON.readTree(first);
        }

        @Override
        public boolean mayChange() {
            return true;
        }

        @Override
        public String head(Status status) {
            return "";
        }
    };

    /** Finds out how a client speaks from its first line. */
    static Framing of(String first) {
        return HttpRequest.isSpoken(first) ? new HttpFraming() : LINES;
    }

    /**
     * Reads a request.
     *
     * @param first line of the connection
     * @param lines the rest
     * @throws BadInput if the request is malformed
     */
    JsonNode request(String first, LineChannel lines) throws IOException;

    /** Whether the request that was read may change something. */
    boolean mayChange();

    /** What stands before the first line of the answer. */
    String head(Status status);

    /** A line of the answer: {@code value} as JSON, unless the client asked for something else. */
    default String line(Object value) throws JsonProcessingException {
        return JSON.writeValueAsString(value);
    }
}
