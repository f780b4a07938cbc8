package io.dunlin.daemon.web;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An answer by HTTP.
 *
 * @param status with its name, such as {@code 200 OK}
 * @param headers beside those that every answer has
 */
record WebAnswer(String status, String contentType, Map<String, String> headers, String body) {
    static final String TEXT = "text/plain; charset=utf-8";

    static WebAnswer ok(String contentType, String body) {
        return new WebAnswer("200 OK", contentType, Map.of(), body);
    }

    /** A line for people. */
    static WebAnswer refused(String status, String why) {
        return new WebAnswer(status, TEXT, Map.of(), why + "\n");
    }

    /** With further headers. */
    WebAnswer with(Map<String, String> more) {
        var all = new LinkedHashMap<>(headers);
        all.putAll(more);
        return new WebAnswer(status, contentType, all, body);
    }

    /** Returns the status line and the headers, which go before the body. */
    String head() {
        var head = new StringBuilder("HTTP/1.1 ").append(status).append("\r\n");
        head.append("Content-Type: ").append(contentType).append("\r\n");
        head.append("Content-Length: ")
                .append(body.getBytes(StandardCharsets.UTF_8).length)
                .append("\r\n");
        headers.forEach(
                (name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        return head.append("X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n")
                .toString();
    }
}
