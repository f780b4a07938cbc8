package io.dunlin.node.reconcile.loops;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.pacing.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates one resource, retrying with exponential backoff. Each distinct failure is logged once. Not thread-safe. */
final class Retries {
    private static final PrintableLog LOG = PrintableLog.of(Retries.class);

    static final Duration INITIAL_BACKOFF = Duration.ofMillis(250);
    static final Duration MAX_BACKOFF = Duration.ofSeconds(15);

    private final String resourceName;
    private final ResourceFactory factory;
    private final Consumer<String> log;
    private final Backoff backoff = new Backoff(INITIAL_BACKOFF, MAX_BACKOFF);
    private volatile @Nullable String reason;
    private @Nullable String loggedReason;
    private boolean hasFirstResult;

    /**
     * Creates the retry state for one resource.
     *
     * @param resourceName the resource's name in log lines, such as {@code endpoint web.1}
     */
    Retries(String resourceName, ResourceFactory factory, Consumer<String> log) {
        this.resourceName = resourceName;
        this.factory = factory;
        this.log = log;
    }

    /**
     * Makes one attempt to create the resource.
     *
     * @return the resource's handle, or null if the attempt failed; {@link #backoff} then returns the retry delay
     * @throws RuntimeException on the first permanent failure, unless an earlier attempt has succeeded. All later
     *     failures are treated as temporary, because the circumstances may have changed
     */
    ResourceFactory.@Nullable Handle attempt() {
        try {
            ResourceFactory.Handle handle = factory.create();
            backoff.reset();
            reason = null;
            loggedReason = null;
            hasFirstResult = true;
            return handle;
        } catch (IOException e) {
            failed(e);
        } catch (RuntimeException e) {
            if (!hasFirstResult) {
                hasFirstResult = true;
                // The exception is not logged here. If a caller is waiting for the result, it reports the exception.
                // Otherwise the next failed attempt logs it.
                reason = String.valueOf(e.getMessage());
                throw e;
            }
            failed(e);
        }
        return null;
    }

    private void failed(Exception cause) {
        String now = String.valueOf(cause.getMessage());
        // An interrupt means that the resource was removed or the node is shutting down, so the failure is not logged.
        boolean isStopped = Thread.currentThread().isInterrupted();
        if (!now.equals(loggedReason) && !isStopped) {
            loggedReason = now;
            LOG.warn(log, resourceName + " waits: " + now);
        }
        reason = now;
    }

    /** Removes the resource, if there is one. A failure is only logged: a device may have gone with its namespace. */
    void close(ResourceFactory.@Nullable Handle handle) {
        try {
            if (handle != null) {
                handle.close();
            }
        } catch (IOException e) {
            LOG.warn(log, resourceName + " was not fully cleaned up: " + e.getMessage());
        }
    }

    /** Returns why the last attempt failed, or empty if it succeeded. Thread-safe. */
    Optional<String> reason() {
        return Optional.ofNullable(reason);
    }

    /** Returns the current retry delay, and doubles the delay for the next retry, up to the maximum. */
    Duration backoff() {
        return backoff.next();
    }
}
