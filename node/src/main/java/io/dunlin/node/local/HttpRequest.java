package io.dunlin.node.local;

import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request of HTTP/1.1 (RFC 9112), as far as a node's own servers need it: no chunks, and one request for each connection. A library would be larger than all that is asked.
 *
 * @param target the path, and the query if there is one
 * @param headers by their names in lower case; of several with one name, all values with commas between them
 */
public record HttpRequest(String method, String target, Map<String, String> headers, String body) {
    private static final Pattern REQUEST_LINE = Pattern.compile("([A-Z]+) (\\S+) HTTP/1\\.[01]\r?");
    private static final Pattern LENGTH = Pattern.compile("\\d{1,9}");
    private static final int MOST_HEADERS = 100;

    /** Characters of all headers, several times as many as browsers and scrapers send. Connections would take a hundred times as much memory otherwise. */
    private static final int LONGEST_HEADERS = 1 << 16;

    public HttpRequest {
        headers = Map.copyOf(headers);
    }

    /** Whether a connection begins as HTTP does. */
    public static boolean isSpoken(String first) {
        return REQUEST_LINE.matcher(first).matches();
    }

    /**
     * Reads a request.
     *
     * @param first line of the connection
     * @param lines the rest, with room for a body
     * @param longestBody in bytes
     * @throws IllegalArgumentException it is no request that is taken here; the message says what is. All of a body that is too long has been read then
     */
    public static HttpRequest read(String first, LineChannel lines, int longestBody) throws IOException {
        Matcher line = REQUEST_LINE.matcher(first);
        if (!line.matches()) {
            throw new IllegalArgumentException("no request of HTTP/1.1");
        }
        Map<String, String> headers = headers(lines);
        int length = bodyLength(headers, lines, longestBody);
        return new HttpRequest(line.group(1), line.group(2), headers, length == 0 ? "" : lines.read(length));
    }

    private static Map<String, String> headers(LineChannel lines) throws IOException {
        var headers = new HashMap<String, String>();
        int length = 0;
        for (int i = 0; i <= MOST_HEADERS; i++) {
            String header = lines.read()
                    .orElseThrow(() -> new IOException("the connection ended inside a request"))
                    .stripTrailing();
            if (header.isEmpty()) {
                return headers;
            }
            length += header.length();
            if (length > LONGEST_HEADERS) {
                throw new IllegalArgumentException("headers of more than " + LONGEST_HEADERS + " characters");
            }
            int colon = header.indexOf(':');
            if (colon < 1) {
                throw new IllegalArgumentException("a header without a name");
            }
            headers.merge(
                    header.substring(0, colon).toLowerCase(Locale.ROOT),
                    header.substring(colon + 1).strip(),
                    (one, other) -> one + "," + other);
        }
        throw new IllegalArgumentException("a request of more than " + MOST_HEADERS + " headers");
    }

    private static int bodyLength(Map<String, String> headers, LineChannel lines, int longestBody) throws IOException {
        String length = headers.getOrDefault("content-length", "0");
        if (headers.containsKey("transfer-encoding") || !LENGTH.matcher(length).matches()) {
            throw new IllegalArgumentException("allowed is a Content-Length of up to " + longestBody);
        }
        int bytes = Integer.parseInt(length);
        if (bytes > longestBody) {
            lines.skip(bytes);
            throw new IllegalArgumentException(
                    "the request is too large: its body has " + bytes + " bytes, and the maximum is " + longestBody);
        }
        return bytes;
    }

    /** The target without a query. */
    public String path() {
        return target.split("\\?", 2)[0];
    }
}
