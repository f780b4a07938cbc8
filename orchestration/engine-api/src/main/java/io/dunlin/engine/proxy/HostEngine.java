package io.dunlin.engine.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.docker.engine.DaemonUnreachableException;
import io.dunlin.docker.engine.EngineClient;
import io.dunlin.docker.engine.EngineException;
import io.dunlin.docker.engine.EngineReply;
import io.dunlin.docker.engine.EngineRequest;
import io.dunlin.docker.engine.EngineVersions;
import io.dunlin.docker.engine.NoEngineException;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.RequestTarget;
import io.dunlin.engine.json.Json;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of this API's clients on to the container engine of this host, which may be absent, or start and
 * stop at any time. Thread-safe.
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

    private final Supplier<Optional<Path>> configured;
    private final Path ownSocket;
    private final EngineClient client = new EngineClient(this::requireSocket, Map.of(FORWARDED_HEADER, "1"));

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

    /** Returns the client for the node's own requests. */
    public EngineClient client() {
        return client;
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
            return Optional.of(client.send(Optional.empty(), new EngineRequest("GET", "/_ping"), PING_TIMEOUT))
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
        return ping.flatMap(reply -> reply.header(EngineVersions.HEADER))
                .flatMap(ApiVersion::parse)
                .map(version -> version.clamp(OLDEST_ADVERTISED, ApiVersion.CURRENT))
                .orElse(ApiVersion.CURRENT);
    }

    /** Sends a GET request, and returns the answer whatever its status. */
    public EngineReply get(ApiVersion version, String target) throws IOException {
        return send(version, "GET", target);
    }

    /** Sends a request without a body, and returns the answer whatever its status. */
    public EngineReply send(ApiVersion version, String method, String target) throws IOException {
        return client.send(Optional.of(version), new EngineRequest(method, checked(target)), timeout(method));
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
        HttpHeaders headers = HopHeaders.without(request.headers())
                .remove("Accept-Encoding")
                .remove("Content-Length")
                .remove("Host");
        if (body != null) {
            headers.set("Content-Type", "application/json");
        }
        byte[] content = body == null ? request.body() : Json.line(body);
        var forwarded = new EngineRequest(request.method(), checked(target), headers, content);
        return client.send(request.target().version(), forwarded, timeout(request.method()));
    }

    private static Duration timeout(String method) {
        return method.equals("GET") ? READ_TIMEOUT : CHANGE_TIMEOUT;
    }

    /**
     * Sends a GET request whose answer may never end. Closing the stream, or interrupting its reader, ends the request.
     *
     * @throws ApiException with the engine's status and message if it refuses
     */
    public InputStream stream(ApiVersion version, String target) throws IOException {
        try {
            return client.follow(version, checked(target), READ_TIMEOUT);
        } catch (EngineException e) {
            throw new ApiException(e.status(), e.reason());
        }
    }

    /** Sends the head of a request. The caller sends the body that the headers announce, and closes the connection. */
    public EngineConnection open(Optional<ApiVersion> version, String method, String target, HttpHeaders headers)
            throws IOException {
        String versioned = client.versions().prefix(version, READ_TIMEOUT) + checked(target);
        headers.set("Host", "docker").set(FORWARDED_HEADER, "1");
        var connection = new EngineConnection(client.connect(), method, client.versions());
        try {
            connection.writer().writeRequest(method, versioned, headers);
            return connection;
        } catch (IOException e) {
            connection.close();
            throw DaemonUnreachableException.noAnswer(e);
        }
    }

    private static String checked(String target) {
        if (RequestTarget.parse(target).isAboutSwarm()) {
            throw new AssertionError("a request about the swarm must not reach the host's engine");
        }
        return target;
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

    ApiVersion newestVersion() throws IOException {
        return client.versions().newest(READ_TIMEOUT);
    }

    /** Returns whether an engine is present whose newest version is at least the given one. */
    public boolean supports(ApiVersion version) {
        try {
            return newestVersion().compareTo(version) >= 0;
        } catch (IOException e) {
            return false; // an absent engine supports nothing
        }
    }
}
