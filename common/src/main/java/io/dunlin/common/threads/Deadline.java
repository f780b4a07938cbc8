package io.dunlin.common.threads;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Closes a channel unless it is cancelled in time, because blocking Unix sockets have no timeouts of their own. All
 * deadlines share the JDK's timer thread. Thread-safe.
 */
public final class Deadline {
    private final CompletableFuture<Boolean> hasPassed = new CompletableFuture<>();

    @SuppressWarnings("FutureReturnValueIgnored") // a channel counts as closed even if closing it fails
    public Deadline(Duration timeout, Closeable channel) {
        hasPassed
                .completeOnTimeout(true, TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)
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
