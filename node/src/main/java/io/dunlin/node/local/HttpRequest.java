package io.dunlin.node.local;

import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP/1.1 request (RFC 9112), limited to what the node's own servers need: no chunked encoding, and one request per
 * connection. An HTTP library would be disproportionate for this subset.
 *
 * @param target the path and optional query
 * @param headers the headers by lower-case name; the values of repeated headers are joined with commas
 */
public record HttpRequest(String method, String target, Map<String, String> headers, String body) {
    private static final Pattern REQUEST_LINE = Pattern.compile("([A-Z]+) (\\S+) HTTP/1\\.[01]\r?");
    private static final Pattern LENGTH = Pattern.compile("\\d{1,9}");
    private static final int MAX_HEADERS = 100;

    /**
     * The maximum total length of the request headers in characters. This is several times what browsers and metrics
     * scrapers send. Without this limit, the headers of one connection could use a hundred times as much memory.
     */
    private static final int MAX_HEADER_CHARS = 1 << 16;

    public HttpRequest {
        headers = Map.copyOf(headers);
    }

    /** Returns whether the first line of a connection is an HTTP request line. */
    public static boolean isRequestLine(String first) {
        return REQUEST_LINE.matcher(first).matches();
    }

    /**
     * Reads an HTTP request.
     *
     * @param first the request line, which the caller has already read
     * @param lines the channel to read the headers and body from; its line length limit must be large enough for the
     *     body
     * @param maxBodyLength the maximum body length, in bytes
     * @throws IllegalArgumentException if the request is malformed or unsupported. An oversized body is read and
     *     discarded before the exception is thrown
     */
    public static HttpRequest read(String first, LineChannel lines, int maxBodyLength) throws IOException {
        Matcher line = requestLine(first);
        Map<String, String> headers = headers(lines::read);
        int length = bodyLength(headers, lines, maxBodyLength);
        return new HttpRequest(line.group(1), line.group(2), headers, length == 0 ? "" : lines.read(length));
    }

    /**
     * Parses a request line and its headers, up to the empty line.
     *
     * @throws IllegalArgumentException if the request is malformed, or announces a body
     */
    public static HttpRequest withoutBody(String head) throws IOException {
        Iterator<String> lines = head.lines().iterator();
        Matcher line = requestLine(lines.hasNext() ? lines.next() : "");
        Map<String, String> headers = headers(() -> Optional.of(lines.hasNext() ? lines.next() : ""));
        if (headers.containsKey("transfer-encoding")
                || !headers.getOrDefault("content-length", "0").equals("0")) {
            throw new IllegalArgumentException("expected a request without a body");
        }
        return new HttpRequest(line.group(1), line.group(2), headers, "");
    }

    private static Matcher requestLine(String first) {
        Matcher line = REQUEST_LINE.matcher(first);
        if (!line.matches()) {
            throw new IllegalArgumentException("not an HTTP/1.1 request");
        }
        return line;
    }

    private interface Lines {
        Optional<String> read() throws IOException;
    }

    private static Map<String, String> headers(Lines lines) throws IOException {
        var headers = new HashMap<String, String>();
        int length = 0;
        for (int i = 0; i <= MAX_HEADERS; i++) {
            String header = lines.read()
                    .orElseThrow(() -> new IOException("the connection was closed in the middle of a request"))
                    .stripTrailing();
            if (header.isEmpty()) {
                return headers;
            }
            length += header.length();
            if (length > MAX_HEADER_CHARS) {
                throw new IllegalArgumentException("the request headers exceed " + MAX_HEADER_CHARS + " characters");
            }
            int colon = header.indexOf(':');
            if (colon < 1) {
                throw new IllegalArgumentException("a request header has no name");
            }
            headers.merge(
                    header.substring(0, colon).toLowerCase(Locale.ROOT),
                    header.substring(colon + 1).strip(),
                    (one, other) -> one + "," + other);
        }
        throw new IllegalArgumentException("the request has more than " + MAX_HEADERS + " headers");
    }

    private static int bodyLength(Map<String, String> headers, LineChannel lines, int maxBodyLength)
            throws IOException {
        String length = headers.getOrDefault("content-length", "0");
        if (headers.containsKey("transfer-encoding") || !LENGTH.matcher(length).matches()) {
            throw new IllegalArgumentException("expected a Content-Length of at most " + maxBodyLength);
        }
        int bytes = Integer.parseInt(length);
        if (bytes > maxBodyLength) {
            lines.skip(bytes);
            throw new IllegalArgumentException(
                    "the request is too large: its body has " + bytes + " bytes, and the maximum is " + maxBodyLength);
        }
        return bytes;
    }

    /** Returns the request path without the query string. */
    public String path() {
        return target.split("\\?", 2)[0];
    }
}
