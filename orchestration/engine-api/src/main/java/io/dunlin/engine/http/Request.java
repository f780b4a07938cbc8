package io.dunlin.engine.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A request to the Engine API. It is valid until its handler returns, except that a stream may read the query. */
public final class Request {
    private static final Set<String> FALSE = Set.of("", "0", "no", "false", "none");

    private final String method;
    private final RequestTarget target;
    private final HttpHeaders headers;
    private final Content content;
    private final Map<String, String> parameters;

    /** Reads the whole body on the first call, and returns the same bytes on later calls. */
    @FunctionalInterface
    public interface Content {
        byte[] read() throws IOException;
    }

    public Request(String method, RequestTarget target, HttpHeaders headers, Content content) {
        this(method, target, headers, content, Map.of());
    }

    private Request(
            String method, RequestTarget target, HttpHeaders headers, Content content, Map<String, String> parameters) {
        this.method = method;
        this.target = target;
        this.headers = headers;
        this.content = content;
        this.parameters = parameters;
    }

    Request withParameters(Map<String, String> parameters) {
        return new Request(method, target, headers, content, parameters);
    }

    /** Returns the same request for another path. */
    public Request withTarget(RequestTarget other) {
        return new Request(method, other, headers, content, parameters);
    }

    /** Returns the same request with another body. */
    public Request withBody(JsonNode body) {
        byte[] bytes = Json.line(body);
        return new Request(method, target, headers, () -> bytes, parameters);
    }

    public String method() {
        return method;
    }

    /** Returns the version in the path, or the current version if the path has none. */
    public ApiVersion version() {
        return target.version().orElse(ApiVersion.CURRENT);
    }

    /** Returns the path and the query. */
    public RequestTarget target() {
        return target;
    }

    /** Returns the decoded part of the path that matched a parameter of the route. */
    public String parameter(String name) {
        String value = parameters.get(name);
        if (value == null) {
            throw new AssertionError("the route has no parameter " + name);
        }
        return value;
    }

    /** Returns the first value of a query parameter, unless it is absent or empty. */
    public Optional<String> query(String name) {
        return target.query().getOrDefault(name, List.of()).stream().findFirst().filter(value -> !value.isEmpty());
    }

    /** Returns a boolean query parameter. As in Docker, any value but 0, no, false and none is true. */
    public boolean flag(String name) {
        return !FALSE.contains(query(name).orElse("").strip().toLowerCase(Locale.ROOT));
    }

    /** Returns the first value of a header, whose name ignores case, unless it is absent or empty. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name)).filter(value -> !value.isEmpty());
    }

    /** Returns a copy of all headers. */
    public HttpHeaders headers() {
        return headers.copy();
    }

    /**
     * Parses the query parameter {@code filters}.
     *
     * @throws ApiException if it is malformed, or has a key that is not allowed
     */
    public Filters filters(String... allowedKeys) {
        return anyFilters().allowOnly(allowedKeys);
    }

    /** Parses the query parameter {@code filters}, and accepts every key. */
    public Filters anyFilters() {
        return Filters.parse(query("filters").orElse(""));
    }

    /** Returns the body, whose size is limited. */
    public byte[] body() throws IOException {
        return content.read();
    }

    /** Returns a new reader of the body, which must be a JSON object or empty. */
    public JsonFields json() throws IOException {
        return JsonFields.of(Json.parse(body()));
    }
}
