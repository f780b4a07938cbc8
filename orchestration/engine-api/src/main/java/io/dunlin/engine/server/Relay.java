package io.dunlin.engine.server;

import io.dunlin.docker.engine.DaemonUnreachableException;
import io.dunlin.engine.http.RequestTarget;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.proxy.EngineConnection;
import io.dunlin.engine.proxy.HopHeaders;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.engine.wire.MalformedMessageException;
import io.dunlin.engine.wire.MessageReader;
import io.dunlin.engine.wire.MessageWriter;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Relays one request to the host's engine, on a connection of its own.
 *
 * <ol>
 *   <li>The head is sent with a canonical path and a version that the engine supports.
 *   <li>A second thread sends the body while the connection's thread relays the answer, since either can be endless.
 *   <li>If the answer hijacks the connection, both threads then copy raw bytes, and each passes on the end of its
 *       direction separately.
 * </ol>
 *
 * <p>No raw byte reaches the engine before it has hijacked the connection. It would read those as another request,
 * which has not been routed.
 */
final class Relay {
    /** What {@code docker inspect} tries before the swarm's objects. It continues only after a 404. */
    private static final Pattern INSPECTION = Pattern.compile("/(containers|images|plugins)/.+/json|/volumes/.+");

    private final Client client;
    private final HttpRequest request;
    private final RequestTarget target;
    private final LongRequests.Slot slot;
    private final byte @Nullable [] buffered;
    private final CompletableFuture<Boolean> isHijacked = new CompletableFuture<>();
    private volatile boolean isBodyRead;
    private volatile @Nullable MalformedMessageException malformedBody;

    /** Creates a relay that sends {@code buffered} as the body, or else streams the client's. */
    Relay(
            Client client,
            HttpRequest request,
            RequestTarget target,
            byte @Nullable [] buffered,
            LongRequests.Slot slot) {
        this.client = client;
        this.request = request;
        this.target = target;
        this.slot = slot;
        this.buffered = buffered;
    }

    void run(HostEngine engine) throws IOException {
        EngineConnection opened;
        try {
            opened = engine.open(target.version(), request.method().name(), target.unversioned(), requestHeaders());
        } catch (IOException e) {
            boolean isInspection = request.method().equals(HttpMethod.GET)
                    && INSPECTION.matcher(target.path()).matches();
            client.send(Response.error(
                    isInspection && engine.socket().isEmpty() ? 404 : 503, String.valueOf(e.getMessage())));
            return;
        }
        try (EngineConnection connection = opened) {
            client.sendContinue();
            isBodyRead = !client.reader().isInBody();
            client.readInBackground(() -> relayInput(connection));
            relayAnswer(connection);
        } finally {
            isHijacked.complete(false);
        }
    }

    private HttpHeaders requestHeaders() {
        HttpHeaders headers = HopHeaders.without(request.headers()).remove("Content-Length");
        if (buffered != null) {
            headers.set("Content-Length", buffered.length);
        } else if (HttpUtil.isTransferEncodingChunked(request)) {
            headers.set("Transfer-Encoding", "chunked");
        } else if (HttpUtil.getContentLength(request, -1L) >= 0) {
            headers.set("Content-Length", HttpUtil.getContentLength(request));
        }
        String protocol = request.headers().get("Upgrade", "");
        if (mayUpgradeTo(protocol)) {
            headers.set("Connection", "Upgrade").set("Upgrade", protocol);
        }
        return headers;
    }

    /** HTTP/2 is allowed only where it carries gRPC. Elsewhere it could carry any request past the router. */
    private boolean mayUpgradeTo(String protocol) {
        return switch (protocol.toLowerCase(Locale.ROOT)) {
            case "tcp", "websocket" -> true;
            case "h2c" -> target.path().equals("/session") || target.path().equals("/grpc");
            default -> false;
        };
    }

    private void relayAnswer(EngineConnection engine) throws IOException {
        HttpResponse response;
        try {
            response = engine.readResponse();
        } catch (IOException e) {
            MalformedMessageException malformed = malformedBody;
            client.closeAfterAnswer();
            client.send(
                    malformed != null
                            ? Response.error(malformed.status(), String.valueOf(malformed.getMessage()))
                            : Response.error(
                                    502,
                                    String.valueOf(DaemonUnreachableException.noAnswer(e)
                                            .getMessage())));
            return;
        }
        boolean isChunked = HttpUtil.isTransferEncodingChunked(response);
        boolean hasNoLength = engine.reader().isInBody() && !HttpUtil.isContentLengthSet(response);
        int status = response.status().code();
        // Without an Upgrade header in the request, Docker hijacks with a 200 that has no length.
        if (status == 101 || (status == 200 && hasNoLength && !isChunked)) {
            tunnel(engine, response);
            return;
        }
        isHijacked.complete(false);
        if (!isBodyRead) {
            client.closeAfterAnswer();
        }
        HttpHeaders headers = HopHeaders.without(response.headers());
        if (hasNoLength && client.isHttp11()) {
            headers.set("Transfer-Encoding", "chunked");
        }
        client.sendHead(response.status(), headers);
        for (ByteBuffer part; (part = engine.reader().readPart()) != null; ) {
            client.writer().write(part);
        }
        client.writer().end();
    }

    private void tunnel(EngineConnection engine, HttpResponse response) throws IOException {
        client.closeAfterAnswer();
        client.writer().writeResponse(response.status(), response.headers());
        isHijacked.complete(true);
        copyRaw(engine.reader(), client.writer());
        client.channel().shutdownOutput();
        client.awaitBackground();
    }

    private void relayInput(EngineConnection engine) {
        try {
            if (!relayBody(engine.writer())) {
                return;
            }
            if (client.reader().awaitInput()) {
                if (!isHijacked.join()) {
                    return; // the next request has begun
                }
                copyRaw(client.reader(), engine.writer());
            }
            slot.halfClose();
            shutdownOutput(engine);
        } catch (MalformedMessageException e) {
            malformedBody = e;
            abort(engine);
        } catch (IOException e) {
            // The client has gone, or the engine has stopped reading. In the second case its answer is still relayed.
            slot.halfClose();
            shutdownOutput(engine);
        }
    }

    /** Returns false if the engine has stopped reading, which it does when it refuses a request early. */
    private boolean relayBody(MessageWriter engine) throws IOException {
        ByteBuffer part =
                buffered != null ? ByteBuffer.wrap(buffered) : client.reader().readPart();
        while (true) {
            isBodyRead = !client.reader().isInBody();
            try {
                if (part == null) {
                    engine.end();
                    return true;
                }
                engine.write(part);
            } catch (IOException e) {
                return false;
            }
            part = client.reader().readPart();
        }
    }

    private static void copyRaw(MessageReader from, MessageWriter to) throws IOException {
        for (ByteBuffer bytes; (bytes = from.readRaw()) != null; ) {
            to.write(bytes);
        }
    }

    /** Ends the engine's input. It cancels an ordinary request then, and closes the stdin of a hijacked one. */
    private static void shutdownOutput(EngineConnection engine) {
        try {
            engine.shutdownOutput();
        } catch (IOException e) {
            // The answer has been relayed, and the connection closed.
        }
    }

    private void abort(EngineConnection engine) {
        try {
            engine.close();
        } catch (IOException e) {
            slot.cancel();
        }
    }
}
