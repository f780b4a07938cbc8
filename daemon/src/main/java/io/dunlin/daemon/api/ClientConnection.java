package io.dunlin.daemon.api;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.dunlin.common.http.HttpResponse;
import io.dunlin.common.http.HttpStatus;
import io.dunlin.node.local.LineChannel;
import io.dunlin.node.local.LineTooLongException;
import io.dunlin.node.local.LocalServer;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * The server side of one control socket connection. Reads the request and writes the replies; each read and write is
 * subject to the server's timeout, until a binary stream begins.
 */
final class ClientConnection implements Response.Client, AutoCloseable {
    private final LocalServer server;
    private final SocketChannel channel;
    private final LineChannel lines;
    private final LargeRequests largeRequests;
    private boolean isLarge;
    private Framing framing = Framing.LINES;
    private boolean isHeadSent;
    private boolean isBinary;

    ClientConnection(LocalServer server, SocketChannel channel, LineChannel lines, LargeRequests largeRequests) {
        this.largeRequests = largeRequests;
        this.server = server;
        this.channel = channel;
        this.lines = lines;
    }

    /** Reads the request. Returns empty if the client sent none, or if it was rejected for exceeding the size limit. */
    Optional<JsonNode> read() throws IOException {
        try {
            Optional<String> first = readFirstLine();
            if (first.isEmpty()) {
                return Optional.empty();
            }
            framing = Framing.of(first.get());
            if (framing instanceof HttpFraming && LargeRequests.mayBeLarge(first.get())) {
                admitLargeRequest();
            }
            JsonNode request = server.withTimeout(channel, () -> framing.request(first.get(), lines));
            if (lines.bufferSize() <= ControlServer.MAX_REQUEST_BYTES) {
                close(); // A request that has turned out small must not hold a permit while it waits for the managers.
            }
            return Optional.of(request);
        } catch (StreamConstraintsException e) {
            throw new BadInput("the request exceeds a limit: " + e.getOriginalMessage(), e);
        } catch (JacksonException e) {
            throw new BadInput("not JSON: " + describe(e), e);
        } catch (LineTooLongException e) {
            sendError(
                    HttpStatus.BAD_REQUEST,
                    "the request is too large: the maximum is " + lines.limit()
                            + " bytes. Pass large settings to tasks in files or secrets");
            channel.shutdownOutput();
            return server.withTimeout(channel, () -> {
                lines.drain();
                return Optional.empty();
            });
        }
    }

    private Optional<String> readFirstLine() throws IOException {
        try {
            return server.withTimeout(channel, lines::read);
        } catch (LineTooLongException e) {
            if (!LargeRequests.mayBeLarge(lines.peek(LargeRequests.PREFIX_LENGTH))) {
                throw e;
            }
            admitLargeRequest();
            return server.withTimeout(channel, lines::read);
        }
    }

    private void admitLargeRequest() throws IOException {
        if (!isLarge) {
            largeRequests.acquire();
            isLarge = true;
            lines.raiseLimit(LargeRequests.MAX_BYTES);
        }
    }

    /** Releases the permit of a large request. The caller closes the channel. */
    @Override
    public void close() {
        if (isLarge) {
            isLarge = false;
            largeRequests.release();
        }
    }

    /**
     * Describes a JSON syntax error by its position. The parser's own message is not used because it quotes the
     * offending input, which may be a password.
     */
    private static String describe(JacksonException failure) {
        String message = String.valueOf(failure.getOriginalMessage());
        JsonLocation at = failure.getLocation();
        return at == null || message.startsWith("Duplicate field")
                ? message
                : "syntax error near line " + at.getLineNr() + ", column " + at.getColumnNr();
    }

    /** Returns whether the client may only run read-only queries, which is the case for HTTP GET. */
    boolean isReadOnly() {
        return framing.isReadOnly();
    }

    @Override
    public void send(Object value) throws IOException {
        write(HttpStatus.OK, framing.line(value));
    }

    @Override
    public void sendBytes(String contentType, ByteBuffer bytes) throws IOException {
        String prefix;
        if (framing instanceof HttpFraming) {
            prefix = isHeadSent ? "" : HttpResponse.head(HttpStatus.OK, contentType, Map.of());
        } else {
            prefix = "{\"bytes\":" + bytes.remaining() + "}\n";
        }
        isHeadSent = true;
        isBinary = true;
        ByteBuffer[] parts = {StandardCharsets.US_ASCII.encode(prefix), bytes};
        while (parts[0].hasRemaining() || bytes.hasRemaining()) {
            channel.write(parts);
        }
    }

    /**
     * Sends an error message as one line of JSON. The HTTP status is ignored if the response headers have already been
     * sent.
     */
    void sendError(HttpStatus status, String message) throws IOException {
        write(
                status,
                JsonNodeFactory.instance.objectNode().put("error", message).toString());
    }

    private void write(HttpStatus status, String line) throws IOException {
        if (isBinary) {
            if (!(framing instanceof HttpFraming)) { // A line would corrupt an HTTP body.
                lines.write(line);
            }
            return;
        }
        String text = isHeadSent ? line : framing.head(status) + line;
        isHeadSent = true;
        server.withTimeout(channel, () -> {
            lines.write(text);
            return true;
        });
    }

    @Override
    public void awaitDisconnect() {
        try {
            // A client sends nothing after its request, so the client is considered disconnected as soon as this read
            // returns.
            channel.read(ByteBuffer.allocate(1));
        } catch (IOException e) {
            // A read error also means that the client has disconnected.
        }
    }
}
