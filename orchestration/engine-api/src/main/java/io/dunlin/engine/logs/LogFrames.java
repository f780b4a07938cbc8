package io.dunlin.engine.logs;

import io.dunlin.engine.json.DockerTime;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Writes log lines in Docker's format. Thread-safe. Each line is one frame, because Docker's CLI looks for the prefixes
 * at the start of a frame:
 * <pre>
 * | stream (1 byte) | 0 0 0 | length (4 bytes, big-endian) | [timestamp ' '] [details ' '] text |
 * </pre>
 *
 * <p>The output of a task with a terminal has the same prefixes, but no frame headers.
 */
final class LogFrames {
    private static final byte STDOUT = 1;
    private static final byte STDERR = 2;

    /** The stream for an error of the daemon. Docker's clients stop reading at such a frame, and fail with its text. */
    private static final byte SYSTEM_ERROR = 3;

    private static final int HEADER_BYTES = 8;
    private static final int LENGTH_OFFSET = 4;

    private final OutputStream out;
    private final LogOptions options;
    private final boolean isRaw;

    LogFrames(OutputStream out, LogOptions options, boolean isRaw) {
        this.out = out;
        this.options = options;
        this.isRaw = isRaw;
    }

    /** Writes the lines of the selected streams. Blocks while the client does not read. */
    synchronized void write(SwarmTask task, List<LogPage.Line> lines) throws IOException {
        String details = options.details()
                ? "com.docker.swarm.node.id=" + task.nodeId() + ",com.docker.swarm.service.id=" + task.serviceId()
                        + ",com.docker.swarm.task.id=" + task.id() + " "
                : "";
        for (LogPage.Line line : lines) {
            if (line.isError() ? options.stderr() : options.stdout()) {
                String time = options.timestamps() ? DockerTime.formatFixed(line.time()) + " " : "";
                frame(line.isError() ? STDERR : STDOUT, time + details + line.text());
            }
        }
        out.flush();
    }

    /** Writes an error, which must be the last frame. */
    synchronized void fail(String message) throws IOException {
        frame(SYSTEM_ERROR, "Error grabbing logs: " + message + "\n");
        out.flush();
    }

    private void frame(byte stream, String text) throws IOException {
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        if (!isRaw) {
            out.write(ByteBuffer.allocate(HEADER_BYTES)
                    .put(0, stream)
                    .putInt(LENGTH_OFFSET, payload.length)
                    .array());
        }
        out.write(payload);
    }
}
