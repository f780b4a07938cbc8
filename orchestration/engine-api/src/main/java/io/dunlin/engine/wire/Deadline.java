package io.dunlin.engine.wire;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Closes a channel unless it is cancelled in time. Blocking Unix sockets have no timeouts of their own. */
public final class Deadline {
    private final CompletableFuture<Boolean> hasPassed = new CompletableFuture<>();

    @SuppressWarnings("FutureReturnValueIgnored") // a channel counts as closed even if closing it fails
    public Deadline(Duration timeout, Closeable channel) {
        hasPassed
                .completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(isLate -> {
                    try {
                        if (isLate) {
                            channel.close();
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    public boolean hasPassed() {
        return hasPassed.getNow(false);
    }

    public void cancel() {
        hasPassed.complete(false);
    }
}
