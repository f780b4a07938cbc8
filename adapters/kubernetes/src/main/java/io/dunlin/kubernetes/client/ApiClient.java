package io.dunlin.kubernetes.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request at a time to the API server, each on a new connection that bypasses the JVM's proxies. One thread
 * sends the requests, and any thread may close the client.
 */
public final class ApiClient implements Closeable {
    static final int MAX_TOKEN_BYTES = 64 << 10;

    /**
     * How long to wait for the server's next bytes, in milliseconds.
     *
     * @param connect for TCP, which a kernel accepts however busy its server is
     * @param answer for each step of the TLS handshake, for the response, and within a list
     * @param watch within a watch, where a server sends a bookmark about once a minute
     */
    public record Timeouts(int connect, int answer, int watch) {
        public static final Timeouts DEFAULT = new Timeouts(2_000, 20_000, 75_000);
    }

    private final String host;
    private final int port;
    private final Path tokenFile;
    private final TlsSockets tls;
    private final Timeouts timeouts;
    private @Nullable Socket connection;
    private boolean isClosed;

    public ApiClient(String host, int port, Path tokenFile, TlsSockets tls, Timeouts timeouts) {
        this.host = host;
        this.port = port;
        this.tokenFile = tokenFile;
        this.tls = tls;
        this.timeouts = timeouts;
    }

    /** Sends a GET request. Whether or not that succeeds, the caller must then call {@link #disconnect}. */
    ApiResponse get(String target, boolean isWatch) throws IOException {
        String request = "GET " + target + " HTTP/1.1\r\n"
                + "Host: " + authority() + "\r\n"
                + "Authorization: Bearer " + token() + "\r\n"
                + "Accept: application/json\r\n"
                + (isWatch ? "" : "Accept-Encoding: gzip\r\n")
                + "User-Agent: dunlin\r\n"
                + "Connection: close\r\n\r\n";
        SSLSocketFactory factory = tls.factory();
        try {
            Socket plain = newConnection();
            plain.connect(new InetSocketAddress(host, port), timeouts.connect());
            plain.setTcpNoDelay(true);
            plain.setSoTimeout(timeouts.answer());
            SSLSocket socket = tls.secure(factory, plain, host);
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            ApiResponse response = ApiResponse.read(new BufferedInputStream(socket.getInputStream()) {
                @Override
                public void close() throws IOException {
                    plain.close(); // Closing TLS could wait for a dead peer.
                }
            });
            if (isWatch) {
                socket.setSoTimeout(timeouts.watch());
            }
            return response;
        } catch (ApiFailure | ProtocolException e) {
            throw e;
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    ApiFailure unreachable(IOException cause) {
        return ApiFailure.unavailable(
                "cannot reach the API server at " + authority(),
                cause,
                "check that it is running, and that no NetworkPolicy denies this pod's egress to it");
    }

    ApiFailure tokenRefused() {
        return new ApiFailure(
                ApiFailure.Reason.REFUSED,
                "the API server refused the token in " + tokenFile
                        + " (401): mount a projected token of an existing service account there, with the default audience");
    }

    private String authority() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private String token() throws ApiFailure {
        try (InputStream in = Files.newInputStream(tokenFile)) {
            String token = new String(in.readNBytes(MAX_TOKEN_BYTES + 1), ISO_8859_1).strip();
            if (token.isEmpty() || token.length() > MAX_TOKEN_BYTES || !isVisibleAscii(token)) {
                throw new IOException("expected one word of at most " + MAX_TOKEN_BYTES + " ASCII characters");
            }
            return token;
        } catch (IOException e) {
            throw ApiFailure.unavailable(
                    "cannot read a token from " + tokenFile, e, "mount a projected service account token there");
        }
    }

    private static boolean isVisibleAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) <= ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    private synchronized Socket newConnection() throws SocketException {
        if (isClosed) {
            throw new SocketException("the client is closed");
        }
        connection = new Socket(Proxy.NO_PROXY);
        return connection;
    }

    /** Ends the current request. */
    synchronized void disconnect() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (IOException e) {
            // The descriptor is released all the same, and nothing remained to be sent.
        }
        connection = null;
    }

    /** Ends the current request, and fails all later ones. */
    @Override
    public synchronized void close() {
        isClosed = true;
        disconnect();
    }
}
