package io.dunlin.kubernetes.client;

import io.dunlin.common.http.HttpHead;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/**
 * A response of the API server, which is the only one of its connection. Its body is read as it arrives.
 *
 * @param retryAfter the pause that the server asks for, or zero
 */
record ApiResponse(int status, Duration retryAfter, InputStream body) implements Closeable {
    private static final int MAX_HEAD_BYTES = 64 << 10;
    static final long MAX_RETRY_AFTER_SECONDS = 60;

    /** Reads up to the body. Closing the response closes the stream. */
    static ApiResponse read(InputStream in) throws IOException {
        HttpHead head = HttpHead.read(in::read, MAX_HEAD_BYTES);
        int status = head.status();
        Map<String, String> headers = head.headers();
        String pause = headers.getOrDefault("retry-after", "");
        long seconds = pause.matches("\\d{1,18}") ? Math.min(Long.parseLong(pause), MAX_RETRY_AFTER_SECONDS) : 0;
        InputStream body = head.body(in);
        boolean isCompressed = "gzip".equalsIgnoreCase(headers.get("content-encoding"));
        return new ApiResponse(
                status, Duration.ofSeconds(seconds), isCompressed ? new GZIPInputStream(body, 8192) : body);
    }

    @Override
    public void close() throws IOException {
        body.close();
    }
}
