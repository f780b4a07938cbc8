package io.dunlin.daemon.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.api.reply.MetricsReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.local.HttpRequest;
import io.dunlin.node.local.LineChannel;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * {@linkplain HttpRequest HTTP}, as {@code curl --unix-socket} speaks it: {@code POST /v1/ASK} with the request's other fields as JSON, or {@code GET /v1/ASK?FIELD=TEXT} for
 * what changes nothing, and {@code GET /metrics}, as scrapers ask. The answer ends with the connection.
 */
final class HttpFraming implements Framing {
    private static final String VERSION = "/v1/";

    private static final String METRICS = "/metrics";

    private boolean isGet;

    /** Null: the answer is JSON. */
    private @Nullable TextFormat format;

    @Override
    public JsonNode request(String first, LineChannel lines) throws IOException {
        HttpRequest read;
        try {
            read = HttpRequest.read(first, lines, ControlServer.LONGEST_REQUEST);
        } catch (IllegalArgumentException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
        String[] target = read.target().split("\\?", 2);
        isGet = read.method().equals("GET");
        if (!isGet && !read.method().equals("POST")) {
            throw new BadInput("method " + read.method() + ": allowed are GET and POST");
        }
        if (target[0].equals(METRICS)) {
            format = TextFormat.accepted(read.headers().get("accept"));
            return JsonNodeFactory.instance
                    .objectNode()
                    .put("ask", "metrics")
                    .put("format", format.name().toLowerCase(Locale.ROOT));
        }
        if (!target[0].startsWith(VERSION)) {
            throw new BadInput(
                    target[0] + ": allowed are " + METRICS + " and " + VERSION + "ASK, such as " + VERSION + "status");
        }
        ObjectNode request =
                read.body().isEmpty() ? JsonNodeFactory.instance.objectNode() : object(JSON.readTree(read.body()));
        if (target.length == 2 && !target[1].isEmpty()) {
            for (String field : target[1].split("&", -1)) {
                String[] parts = field.split("=", 2);
                request.put(decoded(parts[0]), parts.length == 2 ? decoded(parts[1]) : "");
            }
        }
        return request.put("ask", target[0].substring(VERSION.length()));
    }

    private static ObjectNode object(JsonNode body) {
        if (body instanceof ObjectNode object) {
            return object;
        }
        throw new BadInput("the body is no JSON object");
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new BadInput(text + ": " + e.getMessage(), e);
        }
    }

    @Override
    public boolean mayChange() {
        return !isGet;
    }

    @Override
    public String head(Status status) {
        String type = format == null || status != Status.DONE ? "application/json" : format.contentType();
        return status.line() + "\r\nContent-Type: " + type + "\r\nConnection: close\r\n\r\n";
    }

    @Override
    public String line(Object value) throws JsonProcessingException {
        return format != null && value instanceof MetricsReply(String text)
                ? text.stripTrailing()
                : Framing.super.line(value);
    }
}
