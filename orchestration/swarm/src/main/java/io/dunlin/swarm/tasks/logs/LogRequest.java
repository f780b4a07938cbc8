package io.dunlin.swarm.tasks.logs;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;

/**
 * A request for a page of a task's log, sent from a manager to the task's node.
 * Readers skip trailing bytes, so that later versions can append fields.
 *
 * @param task the task ID
 */
public record LogRequest(String task, LogQuery query) {
    /** The maximum page size that a node serves, in bytes of text. */
    static final int MAX_PAGE_BYTES = 256 << 10;

    /** The room for a line that a runner cannot split, however small the requested page is. */
    private static final int SLACK_BYTES = 64 << 10;

    private enum Type {
        LOG_REQUEST,
        PAGE,
        FAILURE
    }

    public byte[] toBytes() {
        var out = new ByteWriter()
                .constant(Type.LOG_REQUEST)
                .string(task)
                .string(query.cursor())
                .int32(query.maxBytes())
                .int32(query.tail().orElse(-1))
                .bool(query.since().isPresent());
        query.since().ifPresent(since -> write(out, since));
        return out.toBytes();
    }

    static LogRequest read(byte[] bytes) {
        var in = new ByteReader(bytes);
        if (in.constant(Type.class) != Type.LOG_REQUEST) {
            throw new MalformedBytesException("expected a log request");
        }
        return ByteReader.valid(() -> {
            String task = in.string();
            LogQuery query = LogQuery.ALL.after(in.string()).maxBytes(in.int32());
            int tail = in.int32();
            query = tail < 0 ? query : query.tail(tail);
            return new LogRequest(task, in.bool() ? query.since(instant(in)) : query);
        });
    }

    /**
     * Returns the maximum size of the response, in bytes. A byte that is not valid UTF-8 becomes a replacement character
     * of three bytes. The result is always less than the 1 MiB that a manager accepts from a node.
     */
    int maxResponseBytes() {
        return 3 * Math.min(query.maxBytes(), MAX_PAGE_BYTES) + SLACK_BYTES;
    }

    static byte[] response(LogPage page) {
        return new ByteWriter()
                .constant(Type.PAGE)
                .list(
                        page.lines(),
                        (out, line) ->
                                write(out, line.time()).bool(line.isError()).string(line.text()))
                .string(page.cursor())
                .bool(page.hasMore())
                .toBytes();
    }

    static byte[] failure(String reason) {
        return new ByteWriter().constant(Type.FAILURE).string(reason).toBytes();
    }

    /**
     * Parses the node's response to this request.
     *
     * @throws IOException if the node could not read the log, or the response is invalid
     */
    public LogPage page(byte[] response) throws IOException {
        if (response.length > maxResponseBytes()) {
            throw new IOException("the task's node sent a log page of " + response.length + " bytes: expected at most "
                    + maxResponseBytes());
        }
        try {
            var in = new ByteReader(response);
            return switch (in.constant(Type.class)) {
                case PAGE -> {
                    List<LogPage.Line> lines =
                            in.list(line -> new LogPage.Line(instant(line), line.bool(), line.string()));
                    yield new LogPage(lines, in.string(), in.bool());
                }
                case FAILURE -> throw new IOException(in.string());
                case LOG_REQUEST -> throw new MalformedBytesException("expected a response");
            };
        } catch (MalformedBytesException e) {
            throw new IOException("the task's node sent an invalid log page: " + e.getMessage(), e);
        }
    }

    private static ByteWriter write(ByteWriter out, Instant time) {
        return out.int64(time.getEpochSecond()).int32(time.getNano());
    }

    private static Instant instant(ByteReader in) {
        try {
            return Instant.ofEpochSecond(in.int64(), in.int32());
        } catch (DateTimeException | ArithmeticException e) {
            throw new MalformedBytesException("a time is out of range");
        }
    }
}
