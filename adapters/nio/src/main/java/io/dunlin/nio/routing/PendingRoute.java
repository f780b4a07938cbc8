package io.dunlin.nio.routing;

import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.AsynchronousCloseException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The route of a TCP client, which a {@link SharedAddress} may decide later, on another thread. Thread-safe. */
public final class PendingRoute {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Function<SharedAddress.Choice, ConnectRoute> routes;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private final LongSupplier nanoClock;
    private final long since;
    private volatile String obstacle = "the agent is starting";

    private record Outcome(
            @Nullable ConnectRoute route, @Nullable IOException failure) {}

    /** Creates an undecided route, given what each choice leads to. */
    public PendingRoute(Function<SharedAddress.Choice, ConnectRoute> routes, LongSupplier nanoClock) {
        this.routes = routes;
        this.nanoClock = nanoClock;
        this.since = nanoClock.getAsLong();
    }

    /** Returns a route that is already decided. */
    public static PendingRoute of(ConnectRoute route) {
        var decided = new PendingRoute(_ -> route, () -> 0);
        decided.outcome.complete(new Outcome(route, null));
        return decided;
    }

    /** Returns when the connection began. */
    public long since() {
        return since;
    }

    /** Says what the connection is waiting for, in case it times out. */
    public void waitBecause(String cause) {
        obstacle = cause;
    }

    public void decide(SharedAddress.Choice choice) {
        outcome.complete(new Outcome(routes.apply(choice), null));
    }

    public void refuse(SocketException cause) {
        outcome.complete(new Outcome(null, cause));
    }

    /** Gives up, because the socket has been closed. It has no effect on a route that is decided. */
    public void cancel() {
        if (!isDone()) {
            outcome.complete(new Outcome(null, new AsynchronousCloseException()));
        }
    }

    /** Returns whether the route is decided, refused or canceled. */
    public boolean isDone() {
        return outcome.isDone();
    }

    /** Runs a task when the route {@linkplain #isDone is done}, on the thread that makes it so. It must not block. */
    public void whenDone(Runnable task) {
        var _ = outcome.thenRun(task);
    }

    /**
     * Waits until the route {@linkplain #isDone is done}.
     *
     * @param timeoutMillis the limit since the connection began, or 0 for none. When it passes, the route is canceled
     */
    public void await(int timeoutMillis) throws SocketTimeoutException, InterruptedException {
        try {
            if (timeoutMillis == 0) {
                var _ = outcome.get();
            } else {
                var _ = outcome.get(
                        timeoutMillis * NANOS_PER_MILLI - (nanoClock.getAsLong() - since), TimeUnit.NANOSECONDS);
            }
        } catch (TimeoutException _) {
            cancel();
            throw new SocketTimeoutException("Connect timed out: " + obstacle);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a route never completes exceptionally", e);
        }
    }

    /** Returns what is left of a timeout, which is at least a millisecond, or 0 if there is none. */
    public int remaining(int timeoutMillis) {
        return timeoutMillis == 0
                ? 0
                : (int) Math.max(1, timeoutMillis - (nanoClock.getAsLong() - since) / NANOS_PER_MILLI);
    }

    /**
     * Returns the route, which must be {@linkplain #isDone done}.
     *
     * @throws SocketException if neither network may carry the connection
     * @throws AsynchronousCloseException if it was canceled
     */
    public ConnectRoute get() throws IOException {
        Outcome result = outcome.join();
        if (result.route() == null) {
            throw Objects.requireNonNull(result.failure());
        }
        return result.route();
    }
}
