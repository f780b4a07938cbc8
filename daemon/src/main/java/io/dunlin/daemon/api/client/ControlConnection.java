package io.dunlin.daemon.api.client;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.api.reply.ReplyJson;
import io.dunlin.node.local.LineChannel;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The client side of one control socket connection, which carries one request and its replies as newline-delimited
 * JSON.
 */
final class ControlConnection implements AutoCloseable {
    /** The maximum size of a reply in bytes, large enough for the status of a node with many networks. */
    private static final int MAX_REPLY_BYTES = 8 << 20;

    /** How a node begins its reply to a request that it does not know. */
    private static final String UNKNOWN_REQUEST = "unknown request \"";

    private final SocketChannel channel;
    private final LineChannel lines;

    private ControlConnection(SocketChannel channel) {
        this.channel = channel;
        this.lines = new LineChannel(channel, MAX_REPLY_BYTES);
    }

    /**
     * Connects to a control socket.
     *
     * @throws BadInput if no node listens there, or the socket belongs to another user
     */
    static ControlConnection open(Path path) throws IOException {
        if (Files.notExists(path)) {
            throw new BadInput("the node is not running: there is no control socket " + path
                    + " (start one with overlay-node run, or select one with --node or --control). "
                    + ControlPath.OTHER_USERS_HINT);
        }
        var channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(ControlPath.checked(path)));
            return new ControlConnection(channel);
        } catch (IOException e) {
            channel.close();
            if (!Files.isReadable(path) || e instanceof AccessDeniedException) {
                throw new BadInput(
                        "the control socket " + path + " belongs to "
                                + Files.getOwner(path).getName() + ": run the command as that user",
                        e);
            }
            throw new BadInput(
                    "no node listens on the control socket " + path
                            + ": the socket is stale because the node exited unexpectedly (restarting the node replaces it)",
                    e);
        } catch (RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    void write(String request) throws IOException {
        lines.write(request);
    }

    /** Half-closes the connection, which asks the node to end a stream. The remaining replies can still be read. */
    void shutdownOutput() throws IOException {
        channel.shutdownOutput();
    }

    /**
     * Reads the next reply.
     *
     * @throws BadInput if the node sent an error instead
     */
    <R> R read(Class<R> type) throws IOException {
        String line = lines.read()
                .orElseThrow(() ->
                        new IOException("the node closed the connection: it has stopped or is overloaded (try again)"));
        JsonNode reply = ReplyJson.MAPPER.readTree(line);
        if (reply.has("error")) {
            String error = reply.path("error").asText();
            throw new BadInput(
                    error.startsWith(UNKNOWN_REQUEST)
                            ? "the node's version does not support this command: upgrade the node, and restart it"
                            : "the node rejected the request: " + error);
        }
        try {
            return ReplyJson.MAPPER.treeToValue(reply, type);
        } catch (JacksonException e) {
            throw new IOException(
                    "cannot parse the node's reply (the node may be running a different version): "
                            + e.getOriginalMessage(),
                    e);
        }
    }

    /** Copies the bytes of a binary stream that the last reply announced. */
    void transferTo(OutputStream out, int bytes) throws IOException {
        lines.transferTo(out, bytes);
    }

    /** Closes the connection. A blocked read or write fails with an {@link AsynchronousCloseException}. */
    @Override
    public void close() throws IOException {
        lines.close();
    }
}
