package io.dunlin.docker.engine;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * A request to the engine.
 *
 * @param target the escaped path and query, without an API version
 * @param headers the headers other than {@code Host} and {@code Content-Length}
 */
@SuppressWarnings("ArrayRecordComponent") // requests are never compared
public record EngineRequest(String method, String target, Iterable<Map.Entry<String, String>> headers, byte[] body) {
    /** Creates a request without headers and body. */
    public EngineRequest(String method, String target) {
        this(method, target, List.of(), new byte[0]);
    }

    /** Returns the request line and the headers, to which those of the client are added. */
    byte[] head(String versionPrefix, String protocol, Map<String, String> clientHeaders) {
        var head = new StringBuilder(method + " " + versionPrefix + target + " " + protocol + "\r\n");
        head.append("Host: docker\r\nConnection: close\r\nContent-Length: " + body.length + "\r\n");
        clientHeaders.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        headers.forEach(header -> head.append(header.getKey() + ": " + header.getValue() + "\r\n"));
        return head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
