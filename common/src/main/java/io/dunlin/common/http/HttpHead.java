package io.dunlin.common.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The start line and the headers of a request or a response. It takes one byte at a time, so it serves blocking and
 * non-blocking readers, and consumes nothing of what follows. Not thread-safe.
 *
 * <p>Whatever two parsers could read differently is a {@link ProtocolException}: a folded header, white space before a
 * colon, a control character in a value, a repeated or signed {@code Content-Length}, that header together with
 * {@code Transfer-Encoding}, and any transfer coding but {@code chunked}. The headers are checked when they are first
 * needed, so a probe, which needs only the status, tolerates a sloppy application. No message quotes the peer's text,
 * which may contain credentials.
 */
public final class HttpHead {
    private static final int MAX_HEADERS = 100;
    private static final int MAX_STATUS_LINE_BYTES = 8192;
    private static final Pattern REQUEST_LINE = Pattern.compile("([A-Z]+) ([^\\x00-\\x20\\x7f]+) HTTP/1\\.[01]");
    private static final Pattern STATUS_LINE = Pattern.compile("(?s)HTTP/1\\.[01] +(\\d{3})(?:\\s.*)?");
    private static final Pattern HEADER = Pattern.compile("([\\w!#$%&'*+.^`|~-]+):([\\t\\x20-\\x7e\\x80-\\xff]*)");
    private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");

    private final int maxBytes;

    /** The bytes so far, as one text, because a list of short lines would need many times their size. */
    private final StringBuilder text = new StringBuilder();

    private int lineStart;

    /** A blocking source of bytes. */
    @FunctionalInterface
    public interface Source {
        /** Returns the next unsigned byte, or -1 at the end. */
        int read() throws IOException;
    }

    /** Creates an empty head, which {@link #add} fills. */
    public HttpHead(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Reads a complete head. */
    public static HttpHead read(Source in, int maxBytes) throws IOException {
        return readAfter("", in, maxBytes);
    }

    /** Reads the rest of a head, whose beginning the caller has already consumed. */
    public static HttpHead readAfter(String beginning, Source in, int maxBytes) throws IOException {
        var head = new HttpHead(maxBytes);
        int given = 0;
        boolean isComplete = false;
        while (!isComplete) {
            isComplete = head.add(given < beginning.length() ? beginning.charAt(given++) : next(in));
        }
        return head;
    }

    /** Reads only the first line of a response, and returns its status. */
    public static int readStatus(Source in) throws IOException {
        return status(readLine(in, MAX_STATUS_LINE_BYTES));
    }

    /** Returns whether the first line of a connection is an HTTP request line. */
    public static boolean isRequestLine(String line) {
        return REQUEST_LINE.matcher(withoutReturn(line)).matches();
    }

    /**
     * Adds a byte, and returns whether the head is complete. It ends with an empty line, or at once with a first line that
     * is not HTTP's, whose sender may be waiting for an answer.
     */
    public boolean add(int next) throws ProtocolException {
        if (text.length() == maxBytes) {
            throw new ProtocolException("the HTTP headers exceed " + maxBytes + " bytes");
        }
        text.append((char) next);
        if (next != '\n') {
            return false;
        }
        String line = withoutReturn(text.substring(lineStart, text.length() - 1));
        boolean isFirst = lineStart == 0;
        lineStart = text.length();
        return isFirst
                ? !REQUEST_LINE.matcher(line).matches()
                        && !STATUS_LINE.matcher(line).matches()
                : line.isEmpty();
    }

    /** Returns the request. Dunlin's servers accept no chunked body. */
    public HttpRequest request() throws ProtocolException {
        Matcher line = REQUEST_LINE.matcher(startLine());
        if (!line.matches()) {
            throw new ProtocolException("not an HTTP/1.1 request");
        }
        Map<String, String> headers = headers();
        if (headers.containsKey("transfer-encoding")) {
            throw new ProtocolException("expected a Content-Length instead of a Transfer-Encoding");
        }
        return new HttpRequest(line.group(1), line.group(2), headers, Math.max(0, contentLength(headers)));
    }

    /** Returns the status of the response. */
    public int status() throws ProtocolException {
        return status(startLine());
    }

    /** Returns the body of the response, which is read from {@code in} as it arrives. Closing it closes {@code in}. */
    public InputStream body(InputStream in) throws ProtocolException {
        Map<String, String> headers = headers();
        long length = contentLength(headers);
        String coding = headers.get("transfer-encoding");
        if (coding == null) {
            return length < 0 ? in : FramedBody.ofLength(in, length);
        }
        if (length >= 0 || !coding.equalsIgnoreCase("chunked")) {
            throw new ProtocolException("expected either a Content-Length or the Transfer-Encoding chunked");
        }
        return FramedBody.ofChunks(in);
    }

    /** Returns the headers by their lower-case name. The values of a repeated header are joined with commas. */
    public Map<String, String> headers() throws ProtocolException {
        var headers = new HashMap<String, String>();
        for (String line : headerLines()) {
            Matcher header = HEADER.matcher(line);
            if (!header.matches()) {
                throw new ProtocolException("invalid HTTP header: expected NAME: VALUE, without control characters");
            }
            headers.merge(
                    header.group(1).toLowerCase(Locale.ROOT),
                    header.group(2).strip(),
                    (one, other) -> one + "," + other);
        }
        return headers;
    }

    /** Returns the headers as they were sent, unchecked and without their line breaks. */
    public List<String> headerLines() throws ProtocolException {
        // Besides the headers, there are the start line, the empty line, and the nothing that follows it.
        String[] lines = text.toString().split("\r?\n", MAX_HEADERS + 3);
        if (!lines[lines.length - 1].isEmpty()) {
            throw new ProtocolException("expected at most " + MAX_HEADERS + " HTTP headers");
        }
        return List.of(lines).subList(1, Math.max(1, lines.length - 2));
    }

    private String startLine() {
        return withoutReturn(text.substring(0, text.indexOf("\n")));
    }

    private static int status(String line) throws ProtocolException {
        Matcher status = STATUS_LINE.matcher(line);
        if (!status.matches()) {
            throw new ProtocolException("expected an HTTP status line");
        }
        return Integer.parseInt(status.group(1));
    }

    /** Returns -1 if there is no such header. */
    private static long contentLength(Map<String, String> headers) throws ProtocolException {
        String length = headers.get("content-length");
        if (length != null && !LENGTH.matcher(length).matches()) {
            throw new ProtocolException("invalid Content-Length: expected one number");
        }
        return length == null ? -1 : Long.parseLong(length);
    }

    /** Reads a line, and returns it without its line break. */
    static String readLine(Source in, int maxBytes) throws IOException {
        var line = new StringBuilder();
        for (int next = next(in); next != '\n'; next = next(in)) {
            if (line.length() == maxBytes) {
                throw new ProtocolException("expected an HTTP line of at most " + maxBytes + " bytes");
            }
            line.append((char) next);
        }
        return withoutReturn(line.toString());
    }

    private static String withoutReturn(String line) {
        return line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
    }

    private static int next(Source in) throws IOException {
        int next = in.read();
        if (next < 0) {
            throw endedEarly();
        }
        return next;
    }

    static EOFException endedEarly() {
        return new EOFException("the connection ended before the HTTP message was complete");
    }
}
