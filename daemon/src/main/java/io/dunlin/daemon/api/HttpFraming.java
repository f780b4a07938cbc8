package io.dunlin.daemon.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.http.HttpRequest;
import io.dunlin.common.http.HttpResponse;
import io.dunlin.common.http.HttpStatus;
import io.dunlin.daemon.api.reply.MetricsReply;
import io.dunlin.daemon.api.request.NodeRequests.GetMetrics;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.local.LineChannel;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP framing, for clients such as {@code curl --unix-socket}. The response ends when the connection closes. A request takes one of three forms:
 *
 * <ul>
 *   <li>{@code POST /v1/NAME}, with the request's fields as a JSON body;
 *   <li>{@code GET /v1/NAME?FIELD=TEXT}, for queries only;
 *   <li>{@code GET /metrics}, which returns plain text for scrapers.
 * </ul>
 */
final class HttpFraming implements Framing {
    private static final String API_PREFIX = "/v1/";
    private static final String METRICS_PATH = "/metrics";

    private boolean isGet;

    /** The text exposition format for a {@code /metrics} request, or null if the response is JSON. */
    private @Nullable TextFormat format;

    @Override
    public JsonNode request(String first, LineChannel lines) throws IOException {
        HttpRequest http;
        String body;
        try {
            http = lines.readHttpRequest(first);
            body = lines.readBody(http);
        } catch (ProtocolException e) {
            throw new BadInput(e);
        }
        String[] target = http.target().split("\\?", 2);
        isGet = http.method().equals("GET");
        if (!isGet && !http.method().equals("POST")) {
            throw new BadInput("unsupported method " + http.method() + ": expected GET or POST");
        }
        if (target[0].equals(METRICS_PATH)) {
            format = TextFormat.accepted(http.headers().get("accept"));
            return RequestCodec.encode(GetMetrics.of(format));
        }
        if (!target[0].startsWith(API_PREFIX)) {
            throw new BadInput("unknown path " + target[0] + ": expected " + METRICS_PATH + " or " + API_PREFIX
                    + "REQUEST, such as " + API_PREFIX + "status");
        }
        ObjectNode request = body.isEmpty() ? JSON.createObjectNode() : object(JSON.readTree(body));
        if (target.length == 2 && !target[1].isEmpty()) {
            for (String field : target[1].split("&", -1)) {
                String[] parts = field.split("=", 2);
                request.put(decode(parts[0]), parts.length == 2 ? decode(parts[1]) : "");
            }
        }
        return request.put(RequestCodec.OPERATION_FIELD, target[0].substring(API_PREFIX.length()));
    }

    private static ObjectNode object(JsonNode body) {
        if (body instanceof ObjectNode object) {
            return object;
        }
        throw new BadInput("the request body is not a JSON object");
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new BadInput("invalid query parameter " + text + ": " + e.getMessage(), e);
        }
    }

    @Override
    public boolean isReadOnly() {
        return isGet;
    }

    @Override
    public String head(HttpStatus status) {
        return HttpResponse.head(
                status, format == null || status != HttpStatus.OK ? HttpResponse.JSON : format.contentType(), Map.of());
    }

    @Override
    public String line(Object value) throws JsonProcessingException {
        return format != null && value instanceof MetricsReply(String text)
                ? text.stripTrailing()
                : Framing.super.line(value);
    }
}
