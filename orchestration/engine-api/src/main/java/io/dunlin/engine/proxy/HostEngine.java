package io.dunlin.engine.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.ApiVersion;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.RequestTarget;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.wire.Deadline;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The container engine of this host, which may be absent, or start and stop at any time. Thread-safe.
 *
 * <p>A <i>target</i> is an escaped path and query without a version, such as {@code /networks?filters=...}. It is sent
 * with the version closest to the client's that the engine supports. Every call throws an {@link IOException} whose
 * message is fit for the user if the engine does not answer, and a {@link NoEngineException} if there is none.
 */
public final class HostEngine {
    /** The header that marks requests to the engine. A node that receives it was mistaken for an engine. */
    public static final String FORWARDED_HEADER = "Dunlin-Forwarded";

    /** The oldest version that Docker's CLI 29.0 accepts from a server. */
    private static final ApiVersion OLDEST_ADVERTISED = new ApiVersion(1, 44);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(10);
    private static final int MAX_REPLY_BYTES = 32 << 20;
    private static final byte[] NO_BODY = {};

    private final Supplier<Optional<Path>> configured;
    private final Path ownSocket;
    private volatile @Nullable Versions versions;

    private record Versions(ApiVersion min, ApiVersion max) {}

    /**
     * Creates a client, without connecting.
     *
     * @param socket returns where the engine listens if it runs
     * @param ownSocket the socket of this API, which is never taken for the engine's
     */
    public HostEngine(Supplier<Optional<Path>> socket, Path ownSocket) {
        this.configured = socket;
        this.ownSocket = ownSocket;
    }

    /** Returns the engine's socket, if it exists and is not this API's own. */
    public Optional<Path> socket() {
        return configured.get().filter(path -> Files.exists(path) && !isOwn(path));
    }

    private boolean isOwn(Path path) {
        try {
            return Files.isSameFile(path, ownSocket);
        } catch (IOException e) {
            return false; // one of them does not exist
        }
    }

    /** Returns whether an engine answers. */
    public boolean isPresent() {
        return ping().isPresent();
    }

    /** Returns the engine's answer to {@code /_ping}, unless it is absent or takes more than a few seconds. */
    public Optional<EngineReply> ping() {
        try {
            return Optional.of(call("GET", "/_ping", new DefaultHttpHeaders(), NO_BODY, PING_TIMEOUT))
                    .filter(EngineReply::isSuccess);
        } catch (IOException e) {
            return Optional.empty(); // a request that needs the engine reports the reason
        }
    }

    /**
     * Returns the version that clients are told to use. It follows an older engine as far as current clients allow, so
     * that they send the engine what it understands. {@link OlderEngine} covers the remaining versions.
     *
     * @param ping the result of {@link #ping}
     */
    public static ApiVersion advertisedVersion(Optional<EngineReply> ping) {
        return ping.flatMap(reply -> reply.header("Api-Version"))
                .flatMap(ApiVersion::parse)
                .map(version -> version.clamp(OLDEST_ADVERTISED, ApiVersion.CURRENT))
                .orElse(ApiVersion.CURRENT);
    }

    /** Sends a GET request, and returns the answer whatever its status. */
    public EngineReply get(ApiVersion version, String target) throws IOException {
        return send(version, "GET", target, null);
    }

    /** Sends a request with an optional body, and returns the answer whatever its status. */
    public EngineReply send(ApiVersion version, String method, String target, @Nullable JsonNode body)
            throws IOException {
        return send(Optional.of(version), method, target, new DefaultHttpHeaders(), body, NO_BODY);
    }

    /** Sends a client's request as it is, and returns the answer whatever its status. */
    public EngineReply forward(Request request) throws IOException {
        return forward(request, request.target().unversioned(), null);
    }

    /**
     * Sends a client's request with its method, version and headers, but with another target.
     *
     * @param body the body to send instead of the client's, or null to keep that
     */
    public EngineReply forward(Request request, String target, @Nullable JsonNode body) throws IOException {
        HttpHeaders headers = HopHeaders.without(request.headers()).remove("Accept-Encoding");
        return send(request.target().version(), request.method(), target, headers, body, request.body());
    }

    private EngineReply send(
            Optional<ApiVersion> version,
            String method,
            String target,
            HttpHeaders headers,
            @Nullable JsonNode json,
            byte[] otherwise)
            throws IOException {
        if (json != null) {
            headers.set("Content-Type", "application/json");
        }
        byte[] body = json == null ? otherwise : Json.line(json);
        Duration timeout = method.equals("GET") ? READ_TIMEOUT : CHANGE_TIMEOUT;
        return call(method, versioned(version, target), headers, body, timeout);
    }

    /**
     * Sends a GET request whose answer may never end. Closing the stream, or interrupting its reader, ends the request.
     *
     * @throws ApiException with the engine's status and message if it refuses
     */
    public InputStream stream(ApiVersion version, String target) throws IOException {
        EngineConnection connection = open(Optional.of(version), "GET", target, new DefaultHttpHeaders());
        var deadline = new Deadline(READ_TIMEOUT, connection);
        try {
            HttpResponse response = connection.readResponse();
            if (response.status().code() != 200) {
                EngineReply refusal = readReply(connection, response);
                throw new ApiException(refusal.status(), refusal.message());
            }
            return new FilterInputStream(connection.reader().body()) {
                @Override
                public void close() throws IOException {
                    connection.close();
                }
            };
        } catch (IOException e) {
            connection.close();
            throw noAnswer(e);
        } catch (RuntimeException e) {
            connection.close();
            throw e;
        } finally {
            deadline.cancel();
        }
    }

    /** Sends the head of a request. The caller sends the body that the headers announce, and closes the connection. */
    public EngineConnection open(Optional<ApiVersion> version, String method, String target, HttpHeaders headers)
            throws IOException {
        return open(method, versioned(version, target), headers);
    }

    private EngineConnection open(String method, String target, HttpHeaders headers) throws IOException {
        if (RequestTarget.parse(target).isAboutSwarm()) {
            throw new AssertionError("a request about the swarm must not reach the host's engine");
        }
        Path path = requireSocket();
        headers.set("Host", "docker").set(FORWARDED_HEADER, "1");
        var channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(path));
            var connection = new EngineConnection(channel, method, this::observe);
            connection.writer().writeRequest(method, target, headers);
            return connection;
        } catch (IOException e) {
            channel.close();
            String message = "cannot connect to the host's container engine at " + path + " (" + e.getMessage()
                    + "): check that it is running and that the node may use it";
            // The JDK reports a socket that this user may not open with a BindException.
            boolean isRefused = e instanceof ConnectException || e instanceof BindException;
            throw isRefused || !Files.exists(path) ? new NoEngineException(message, e) : new IOException(message, e);
        }
    }

    private Path requireSocket() throws IOException {
        Optional<Path> path = configured.get();
        if (path.isPresent() && isOwn(path.get())) {
            throw new NoEngineException(
                    "the socket of the host's container engine, " + path.get()
                            + ", is this node's own Engine API socket: start the node with the socket of Docker Engine",
                    null);
        }
        return path.filter(Files::exists)
                .orElseThrow(() -> new NoEngineException(
                        "this request needs a container engine, but none is running"
                                + path.map(missing -> " at " + missing).orElse("")
                                + ": start Docker Engine, or install it; without it, only swarm commands work",
                        null));
    }

    private EngineReply call(String method, String target, HttpHeaders headers, byte[] body, Duration timeout)
            throws IOException {
        headers.remove("Content-Length");
        if (body.length > 0 || !method.equals("GET")) {
            headers.set("Content-Length", body.length);
        }
        try (EngineConnection connection = open(method, target, headers)) {
            var deadline = new Deadline(timeout, connection);
            try {
                connection.writer().write(ByteBuffer.wrap(body));
                return readReply(connection, connection.readResponse());
            } catch (IOException e) {
                throw noAnswer(
                        deadline.hasPassed() ? new IOException("timed out after " + timeout.toSeconds() + " s", e) : e);
            } finally {
                deadline.cancel();
            }
        }
    }

    private static EngineReply readReply(EngineConnection connection, HttpResponse response) throws IOException {
        byte[] body = connection.reader().body().readNBytes(MAX_REPLY_BYTES + 1);
        if (body.length > MAX_REPLY_BYTES) {
            throw new IOException("its answer is larger than " + MAX_REPLY_BYTES + " bytes");
        }
        return new EngineReply(response.status().code(), response.headers(), body);
    }

    /** Describes, for the user, a failure to read the engine's answer. */
    public static IOException noAnswer(IOException cause) {
        String reason = cause.getMessage() == null ? "the connection was closed" : cause.getMessage();
        return new IOException("the host's container engine did not answer (" + reason + "): see its log", cause);
    }

    private String versioned(Optional<ApiVersion> version, String target) throws IOException {
        if (version.isEmpty()) {
            return target;
        }
        Versions range = versions();
        return "/v" + version.get().clamp(range.min(), range.max()) + target;
    }

    ApiVersion newestVersion() throws IOException {
        return versions().max();
    }

    /** Returns whether an engine is present whose newest version is at least the given one. */
    public boolean supports(ApiVersion version) {
        try {
            return newestVersion().compareTo(version) >= 0;
        } catch (IOException e) {
            return false; // an absent engine supports nothing
        }
    }

    private Versions versions() throws IOException {
        Versions known = versions;
        if (known == null) {
            EngineReply reply = call("GET", "/version", new DefaultHttpHeaders(), NO_BODY, READ_TIMEOUT);
            if (!reply.isSuccess()) {
                throw new IOException("the host's container engine did not report its version: " + reply.message());
            }
            JsonNode answer = reply.json();
            known = new Versions(
                    ApiVersion.parse(answer.path("MinAPIVersion").asText()).orElse(ApiVersion.MINIMUM),
                    ApiVersion.parse(answer.path("ApiVersion").asText()).orElse(ApiVersion.CURRENT));
            versions = known;
        }
        return known;
    }

    /** Forgets the engine's versions when an answer suggests that it was upgraded or reconfigured. */
    private void observe(HttpResponse response) {
        Versions known = versions;
        String newest = response.headers().get("Api-Version");
        if (known != null
                && (response.status().code() == 400
                        || (newest != null && !newest.equals(known.max().toString())))) {
            versions = null;
        }
    }
}
