package io.dunlin.daemon.api;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Admits requests beyond {@link ControlServer#MAX_REQUEST_BYTES}. Only one that creates or updates an object may be that large, and only a
 * few such requests are in memory at a time. Thread-safe.
 */
final class LargeRequests {
    /** The same as for the Engine API. It holds the largest config in Base64, or 15 variables of the largest size. */
    static final int MAX_BYTES = 2 << 20;

    /** The number of leading characters that {@link #mayBeLarge} needs. */
    static final int PREFIX_LENGTH = 64;

    private static final int MAX_CONCURRENT = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String NAMES = "(?:create|update)-[a-z]+";
    private static final Pattern START =
            Pattern.compile("POST /v1/" + NAMES + "[ ?]|\\s*\\{\\s*\"ask\"\\s*:\\s*\"" + NAMES + "\"");

    /** Has an element for each permit in use. A semaphore would lose its timeout if the heap is full. */
    private final BlockingQueue<Boolean> permits = new ArrayBlockingQueue<>(MAX_CONCURRENT, true);

    /** Returns whether a request that starts with the given text may be large. */
    static boolean mayBeLarge(String start) {
        return START.matcher(start).lookingAt();
    }

    /** Waits for a permit, which the caller must {@linkplain #release release}. */
    void acquire() throws IOException {
        try {
            if (!permits.offer(true, TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException(MAX_CONCURRENT + " other large requests are still in progress: try again");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    void release() {
        permits.remove();
    }
}
