package io.dunlin.common.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An HTTP/1.1 response (RFC 9112) of one of Dunlin's servers. The connection is
 * closed after every response.
 *
 * @param headers additional headers, beyond the standard ones sent with every response
 */
public record HttpResponse(HttpStatus status, String contentType, Map<String, String> headers, String body) {
    public static final String JSON = "application/json";
    public static final String TEXT = "text/plain; charset=utf-8";

    public static HttpResponse ok(String contentType, String body) {
        return new HttpResponse(HttpStatus.OK, contentType, Map.of(), body);
    }

    /** Returns a response whose body is one line of plain text. */
    public static HttpResponse error(HttpStatus status, String message) {
        return new HttpResponse(status, TEXT, Map.of(), message + "\n");
    }

    /** Formats a response that reveals nothing but a status, which may be another server's. */
    public static byte[] statusOnly(int status) {
        return ("HTTP/1.1 " + status + " \r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    public HttpResponse with(Map<String, String> more) {
        var all = new LinkedHashMap<>(headers);
        all.putAll(more);
        return new HttpResponse(status, contentType, all, body);
    }

    /**
     * Writes the response with a {@code Content-Length} header, and then half-closes the connection.
     *
     * @param withBody whether to send the body; false for a HEAD request
     */
    public void writeTo(SocketChannel connection, boolean withBody) throws IOException {
        ByteBuffer bytes = encode(withBody);
        while (bytes.hasRemaining()) {
            connection.write(bytes);
        }
        connection.shutdownOutput();
    }

    /** Returns the bytes that {@link #writeTo} sends. */
    public ByteBuffer encode(boolean withBody) {
        byte[] content = body.getBytes(StandardCharsets.UTF_8);
        var all = new LinkedHashMap<>(Map.of("Content-Length", Integer.toString(content.length)));
        all.putAll(headers);
        byte[] head = head(status, contentType, all).getBytes(StandardCharsets.ISO_8859_1);
        int length = withBody ? content.length : 0;
        return ByteBuffer.allocate(head.length + length)
                .put(head)
                .put(content, 0, length)
                .flip();
    }

    /**
     * Formats the status line and the headers. If the headers include no {@code Content-Length}, the body is terminated
     * by closing the connection.
     */
    public static String head(HttpStatus status, String contentType, Map<String, String> headers) {
        var head = new StringBuilder(status.line())
                .append("\r\nContent-Type: ")
                .append(contentType)
                .append("\r\n");
        headers.forEach(
                (name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        return head.append("X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n")
                .toString();
    }
}
