package io.dunlin.kubernetes.client;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Locale;
import java.util.zip.GZIPInputStream;

/**
 * The only HTTP/1.1 response of a connection (RFC 9112). Its body is read as it arrives.
 *
 * @param retryAfter the pause that the server asks for, or zero
 */
record HttpResponse(int status, Duration retryAfter, InputStream body) implements Closeable {
    static final int MAX_LINE_BYTES = 8192;
    static final int MAX_HEADERS = 100;
    static final long MAX_RETRY_AFTER_SECONDS = 60;

    /** Reads up to the body. Closing the response closes the stream. */
    static HttpResponse read(InputStream in) throws IOException {
        String first = line(in);
        long status = first.startsWith("HTTP/1.") && first.length() >= 12 ? number(first.substring(9, 12), 10) : -1;
        if (status < 0) {
            throw new ProtocolException("expected an HTTP status line");
        }
        long length = -1;
        long retryAfter = 0;
        boolean isChunked = false;
        boolean isCompressed = false;
        int headers = 0;
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            if (++headers > MAX_HEADERS) {
                throw new ProtocolException("expected at most " + MAX_HEADERS + " HTTP headers");
            }
            String[] header = line.toLowerCase(Locale.ROOT).split(":", 2);
            String value = header[header.length - 1].strip();
            switch (header[0]) {
                case "content-length" -> length = number(value, 10);
                case "retry-after" -> retryAfter = Math.clamp(number(value, 10), 0, MAX_RETRY_AFTER_SECONDS);
                case "transfer-encoding" -> isChunked = value.equals("chunked");
                case "content-encoding" -> isCompressed = value.equals("gzip");
                default -> {}
            }
        }
        InputStream body = isChunked || length >= 0 ? new FramedBody(in, isChunked, isChunked ? 0 : length) : in;
        return new HttpResponse(
                (int) status, Duration.ofSeconds(retryAfter), isCompressed ? new GZIPInputStream(body, 8192) : body);
    }

    @Override
    public void close() throws IOException {
        body.close();
    }

    private static String line(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw endedEarly();
            }
            if (line.length() == MAX_LINE_BYTES) {
                throw new ProtocolException("expected an HTTP line of at most " + MAX_LINE_BYTES + " bytes");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    /** Returns a negative value for what is not a natural number. */
    private static long number(String text, int radix) {
        try {
            return Long.parseLong(text, radix);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private static EOFException endedEarly() {
        return new EOFException("the connection ended before the answer");
    }

    /** A body of known length, or of chunks. A read never waits for the next chunk while it has bytes to return. */
    private static final class FramedBody extends InputStream {
        private final InputStream in;
        private boolean hasMoreChunks;
        private long remaining;

        FramedBody(InputStream in, boolean isChunked, long length) {
            this.in = in;
            this.hasMoreChunks = isChunked;
            this.remaining = length;
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (remaining == 0 && hasMoreChunks) {
                beginChunk();
            }
            if (remaining == 0) {
                return -1;
            }
            int count = in.read(buffer, offset, (int) Math.min(length, remaining));
            if (count < 0) {
                throw endedEarly();
            }
            remaining -= count;
            return count;
        }

        private void beginChunk() throws IOException {
            String line = line(in);
            if (line.isEmpty()) { // This line break ends the previous chunk.
                line = line(in);
            }
            long size = number(line.split(";", 2)[0].strip(), 16);
            if (size < 0) {
                throw new ProtocolException("expected the size of an HTTP chunk");
            }
            remaining = size;
            hasMoreChunks = size > 0;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
