package io.dunlin.daemon.api.client;

import io.dunlin.daemon.api.reply.CaptureReply;
import io.dunlin.daemon.api.request.CaptureRequests.CapturePackets;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Receives a packet capture through a node's control socket. Not thread-safe, except that any thread may call
 * {@link #stop} and {@link #close}.
 */
public final class CaptureClient implements AutoCloseable {
    private final ControlConnection connection;
    private final CaptureReply first;

    /**
     * The result of a capture.
     *
     * @param dropped the number of packets that did not fit into the capture's buffer
     */
    public record Totals(long packets, long dropped) {}

    private CaptureClient(ControlConnection connection, CaptureReply first) {
        this.connection = connection;
        this.first = first;
    }

    /**
     * Starts a capture on the node that listens at {@code path}, and returns once it is running.
     *
     * @throws BadInput if no node listens there, or it rejects the request
     */
    public static CaptureClient start(Path path, CapturePackets request) throws IOException {
        // Encode first, because the node closes a connection that stays idle while Jackson is loaded.
        String line = RequestCodec.encode(request).toString();
        var connection = ControlConnection.open(path);
        try {
            connection.write(line);
            return new CaptureClient(connection, connection.read(CaptureReply.class));
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Writes the pcapng file as it arrives, flushing after each part, until the capture ends. Call it only once. */
    public Totals transferTo(OutputStream out) throws IOException {
        CaptureReply reply = first;
        while (reply.end() == null) {
            connection.transferTo(out, Objects.requireNonNullElse(reply.bytes(), 0));
            out.flush();
            reply = connection.read(CaptureReply.class);
        }
        return new Totals(
                Objects.requireNonNullElse(reply.packets(), 0L), Objects.requireNonNullElse(reply.dropped(), 0L));
    }

    /** Asks the node to stop capturing. {@link #transferTo} then writes the buffered packets, and returns. */
    public void stop() throws IOException {
        connection.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
