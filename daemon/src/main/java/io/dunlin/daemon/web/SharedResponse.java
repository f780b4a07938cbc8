package io.dunlin.daemon.web;

import io.dunlin.common.http.HttpResponse;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reuses a response for a while, so that the load on other nodes does not grow with the number of viewers. Thread-safe. */
final class SharedResponse {
    record Fresh(HttpResponse response, Duration lifetime) {}

    interface Source {
        Fresh get() throws IOException;
    }

    private final Source source;

    // This object's monitor guards the following fields.
    private @Nullable Fresh current;
    private long createdNanos;

    SharedResponse(Source source) {
        this.source = source;
    }

    synchronized HttpResponse get() throws IOException {
        if (current == null
                || System.nanoTime() - createdNanos > current.lifetime().toNanos()) {
            current = source.get();
            createdNanos = System.nanoTime();
        }
        return current.response();
    }
}
