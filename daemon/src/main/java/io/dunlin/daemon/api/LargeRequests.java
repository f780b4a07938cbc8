package io.dunlin.daemon.api;

import io.dunlin.daemon.api.request.ConfigRequests.CreateConfig;
import io.dunlin.daemon.api.request.SecretRequests.CreateSecret;
import io.dunlin.swarm.StoredConfig;
import io.dunlin.swarm.SwarmSecret;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Admits requests beyond {@link ControlServer#MAX_REQUEST_BYTES}. Only the content of a config or secret may be that large, and only a
 * few such requests are in memory at a time. Thread-safe.
 */
final class LargeRequests {
    /** Room for the largest config or secret in Base64, and for the request's other fields. */
    static final int MAX_BYTES = Math.ceilDiv(Math.max(StoredConfig.MAX_BYTES, SwarmSecret.MAX_BYTES), 3) * 4
            + ControlServer.MAX_REQUEST_BYTES;

    /** The number of leading characters that {@link #mayBeLarge} needs. */
    static final int PREFIX_LENGTH = 64;

    private static final int MAX_CONCURRENT = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String NAMES = "(?:" + CreateConfig.NAME + "|" + CreateSecret.NAME + ")";
    private static final Pattern START =
            Pattern.compile("POST /v1/" + NAMES + "[ ?]|\\s*\\{\\s*\"ask\"\\s*:\\s*\"" + NAMES + "\"");

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT, true);

    /** Returns whether a request that starts with the given text may be large. */
    static boolean mayBeLarge(String start) {
        return START.matcher(start).lookingAt();
    }

    /** Waits for a permit, which the caller must {@linkplain #release release}. */
    void acquire() throws IOException {
        try {
            if (!permits.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException(MAX_CONCURRENT + " other configs or secrets are still being created: try again");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    void release() {
        permits.release();
    }
}
