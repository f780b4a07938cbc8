package io.dunlin.docker.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The API versions that the engine supports. They are asked for when first needed, and forgotten when an answer suggests
 * that the engine was upgraded or replaced. Thread-safe.
 *
 * <p>The newest version comes from {@code /_ping}. Only {@code /version} has the oldest one, and that request is slow
 * on Podman, so it is sent only for a client that is older than the engine.
 */
public final class EngineVersions {
    /** The header in which an engine's answers name its newest version. */
    public static final String HEADER = "Api-Version";

    private final EngineClient client;
    private volatile @Nullable Newest newest;
    private volatile @Nullable ApiVersion oldest;

    private record Newest(Optional<ApiVersion> version, boolean isPodman) {}

    EngineVersions(EngineClient client) {
        this.client = client;
    }

    /** Returns the engine's newest version, or {@link ApiVersion#CURRENT} if it names none. */
    public ApiVersion newest(Duration timeout) throws IOException {
        return ping(timeout).version().orElse(ApiVersion.CURRENT);
    }

    /** Returns the path prefix for the supported version that is closest to the given one, or none for no version. */
    public String prefix(Optional<ApiVersion> wanted, Duration timeout) throws IOException {
        if (wanted.isEmpty()) {
            return "";
        }
        ApiVersion max = newest(timeout);
        return "/v" + (wanted.get().compareTo(max) >= 0 ? max : wanted.get().clamp(oldest(timeout), max));
    }

    /** Returns the path prefix for the node's own requests. Podman needs none, and has its own for its own paths. */
    String ownPrefix(Duration timeout) throws IOException {
        Newest known = ping(timeout);
        return known.version()
                .filter(_ -> !known.isPodman())
                .map(max -> "/v" + max.clamp(ApiVersion.MINIMUM, ApiVersion.CURRENT))
                .orElse("");
    }

    private Newest ping(Duration timeout) throws IOException {
        Newest known = newest;
        if (known == null) {
            EngineReply pong = client.send(Optional.empty(), new EngineRequest("GET", EngineClient.PING), timeout);
            known = new Newest(
                    pong.header(HEADER).flatMap(ApiVersion::parse),
                    pong.header("Libpod-Api-Version").isPresent());
            newest = known;
        }
        return known;
    }

    private ApiVersion oldest(Duration timeout) throws IOException {
        ApiVersion known = oldest;
        if (known == null) {
            EngineReply reply = client.send(Optional.empty(), new EngineRequest("GET", "/version"), timeout);
            if (!reply.isSuccess()) {
                throw new IOException("the host's container engine did not report its version: " + reply.message());
            }
            known = ApiVersion.parse(reply.json().path("MinAPIVersion").asText())
                    .orElse(ApiVersion.MINIMUM);
            oldest = known;
        }
        return known;
    }

    /** Forgets the versions if an answer has the status 400, or if its {@link #HEADER} has changed. */
    public void observe(int status, @Nullable String header) {
        Newest known = newest;
        if (status == 400
                || (known != null && header != null && !ApiVersion.parse(header).equals(known.version()))) {
            newest = null;
            oldest = null;
        }
    }
}
