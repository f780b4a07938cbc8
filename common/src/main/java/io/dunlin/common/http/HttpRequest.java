package io.dunlin.common.http;

import java.util.Map;

/**
 * A request as {@link HttpHead} has parsed it. The server reads the body itself, within its own limit.
 *
 * @param target the path and optional query
 * @param headers the headers by lower-case name; the values of repeated headers are joined with commas
 * @param bodyLength the length of the body in bytes
 */
public record HttpRequest(String method, String target, Map<String, String> headers, long bodyLength) {
    public HttpRequest {
        headers = Map.copyOf(headers);
    }

    /** Returns the request path without the query string. */
    public String path() {
        return target.split("\\?", 2)[0];
    }
}
