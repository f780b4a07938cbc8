package io.dunlin.overlay.ready;

import io.dunlin.common.http.HttpHead;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Passes while a URL of the application answers with a status from 200 to 399, as a probe of Kubernetes does. It asks the
 * JVM's listener on the overlay if there is one, and otherwise the host's loopback address.
 *
 * <p>The JDK's HTTP clients and resolver are not used, because they would read their properties before {@code main} has
 * set them, and would apply the application's proxy and cookies.
 */
public record UrlCheck(URI url) implements ReadinessCheck {
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int MAX_RESPONSE_BYTES = 64 << 10;
    private static final Pattern LOCAL_URL =
            Pattern.compile("(?i)http://(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d{1,5})?(/.*)?");

    /** Parses a URL, or throws {@link IllegalArgumentException}. The message omits it, since it may have a password. */
    public static UrlCheck parse(String text) {
        if (!LOCAL_URL.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "expected a port, or a plain HTTP URL of this JVM, such as http://localhost:8080/ready");
        }
        URI url = URI.create(URI.create(text).toASCIIString());
        if (url.getPort() == 0 || url.getPort() > 0xffff) {
            throw new IllegalArgumentException("invalid port " + url.getPort() + ": expected 1 to 65535");
        }
        return new UrlCheck(url);
    }

    @Override
    public Duration interval() {
        return Duration.ofSeconds(1);
    }

    /** A server that sheds load rejects single requests, including probes. */
    @Override
    public int failureThreshold() {
        return 3;
    }

    @Override
    public Optional<String> whyNotReady(SocketStack sockets) throws IOException {
        int port = url.getPort() < 0 ? 80 : url.getPort();
        Optional<InetSocketAddress> onOverlay = PortCheck.listener(sockets, port);
        InetAddress address = onOverlay
                .map(InetSocketAddress::getAddress)
                .filter(bound -> !bound.isAnyLocalAddress())
                .orElseGet(() -> IpAddress.parse(url.getHost().startsWith("[") ? "::1" : "127.0.0.1")
                        .toInetAddress());
        try (Socket socket = onOverlay.isPresent()
                ? sockets.socketFactory().createSocket()
                : SocketChannel.open().socket()) {
            socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return ask(socket);
        } catch (ConnectException _) {
            return Optional.of("the application does not listen on port " + port);
        }
    }

    private Optional<String> ask(Socket socket) throws IOException {
        String path = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        String request = "GET " + path + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery())
                + " HTTP/1.1\r\nHost: " + url.getRawAuthority()
                + "\r\nUser-Agent: dunlin-probe\r\nAccept: */*\r\nConnection: close\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        int status;
        try {
            status = HttpHead.readStatus(socket.getInputStream()::read);
        } catch (ProtocolException | EOFException e) {
            throw new IOException(path + " sent no HTTP response", e);
        }
        discardResponse(socket);
        return status >= 200 && status < 400 ? Optional.empty() : Optional.of(path + " answers with status " + status);
    }

    /** Lets the server finish, because it would log a reset. */
    private void discardResponse(Socket socket) {
        try {
            socket.setSoTimeout((int) interval().toMillis());
            var _ = socket.getInputStream().readNBytes(MAX_RESPONSE_BYTES);
        } catch (IOException _) {
            // The status alone decides, however the server ends the connection.
        }
    }
}
