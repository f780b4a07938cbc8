package io.dunlin.gossip.callbacks;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.transport.internal.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes one member's events and results to the application, and logs what goes wrong there. Thread-safe. */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are deliberately compared by identity.
public final class Callbacks {
    private static final PrintableLog LOG = PrintableLog.of(Callbacks.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String member;
    private final Clock clock;
    private final @Nullable CallbackThread thread;
    private final Set<CompletableFuture<?>> unanswered = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> drops = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** When each topic was last logged. Guarded by this. */
    private final Map<String, Long> loggedNanos = new HashMap<>();

    /**
     * Creates the callbacks of a member.
     *
     * @param clock the protocol thread
     * @param thread null to make all calls on the protocol thread, in a simulation or for code that never blocks
     */
    public Callbacks(String member, Clock clock, @Nullable CallbackThread thread) {
        this.member = member;
        this.clock = clock;
        this.thread = thread;
    }

    /** Reports an event. Must be called on the protocol thread. */
    public void dispatch(Callback call) {
        if (isClosed) {
            return;
        }
        if (thread == null) {
            try {
                call.run();
            } catch (RuntimeException e) {
                reportFailure(e);
            }
            return;
        }
        switch (thread.offer(this, call)) {
            case QUEUED -> {}
            case COALESCED -> reportOverflow("LISTENER_COALESCED", "intermediate changes are skipped");
            case DROPPED -> reportOverflow("LISTENER_DROPPED", "messages are dropped");
        }
    }

    /**
     * Runs a request on the protocol thread. Its future completes like a further event. It fails if the request throws,
     * or if the member is closed before the request has passed on its result.
     */
    public <T> CompletableFuture<T> request(Consumer<Consumer<T>> request) {
        return submit(request, thread);
    }

    /** Like {@link #request}, but completes the future on the protocol thread, without waiting for earlier events. */
    public <T> CompletableFuture<T> requestUnordered(Consumer<Consumer<T>> request) {
        return submit(request, null);
    }

    private <T> CompletableFuture<T> submit(Consumer<Consumer<T>> request, @Nullable CallbackThread completer) {
        var future = new CompletableFuture<T>();
        Consumer<T> answer = result -> {
            if (completer == null) {
                future.complete(result);
            } else {
                completer.answer(this, new Answer<>(future, result));
            }
            unanswered.remove(future);
        };
        unanswered.add(future); // This precedes the check, so that either the check or close() fails the future.
        if (isClosed) {
            fail(future, closed());
            return future;
        }
        clock.execute(() -> {
            try {
                if (!isClosed) {
                    request.accept(answer);
                }
            } catch (RuntimeException | Error e) { // The request will never be answered, and its caller may be waiting.
                Answer.detach(() -> fail(future, e));
                throw e; // The event loop logs it, because many callers ignore the future.
            }
        });
        return future;
    }

    private void fail(CompletableFuture<?> future, Throwable cause) {
        unanswered.remove(future);
        future.completeExceptionally(cause);
    }

    /** Returns a future with the same outcome, whose dependent actions get a new thread if it succeeds. */
    public static <T> CompletableFuture<T> detached(CompletableFuture<T> source) {
        var future = new CompletableFuture<T>();
        var _ = source.whenComplete((result, failure) -> {
            if (failure == null) {
                Answer.detach(new Answer<>(future, result));
            } else {
                future.completeExceptionally(failure);
            }
        });
        return future;
    }

    /** Waits for a limited time until the application has handled the events so far. */
    public void flush() {
        if (thread != null) {
            thread.flush(this);
        }
    }

    /** Refuses further events and requests. Must be called on the protocol thread, before {@link #close}. */
    public void stop() {
        isClosed = true;
    }

    /** Completes all futures, and delivers the remaining events if the application takes them in time. */
    public void close() {
        unanswered.forEach(future -> fail(future, closed()));
        flush();
        long discarded = thread == null ? 0 : thread.discard(this);
        if (discarded > 0) {
            LOG.warn("gossip {}: closed before its listener and watchers received {} events", member, discarded);
        }
    }

    public void requireOpen() {
        if (isClosed) {
            throw closed();
        }
    }

    /** Returns the exception for a use of the closed member. */
    public IllegalStateException closed() {
        return new IllegalStateException("gossip \"" + member + "\" is closed");
    }

    /** Returns the number of events that exceeded the budget, by their fate. */
    public Map<String, Long> drops() {
        return Map.copyOf(drops);
    }

    private void reportOverflow(String counter, String effect) {
        drops.merge(counter, 1L, Long::sum);
        if (isDue(counter)) {
            LOG.warn("gossip {}: a listener or watcher is too far behind, so {} ({})", member, effect, counter);
        }
    }

    void reportBlocked(String threadName) {
        if (isDue("blocked")) {
            LOG.warn("gossip {}: a listener or watcher blocks thread {}, so later events wait", member, threadName);
        }
    }

    void reportNotWoken(String threadName, Throwable failure) {
        if (isDue("not woken")) {
            LOG.warn("gossip {}: cannot wake thread {}, so events may be late", member, threadName, failure);
        }
    }

    void reportFailure(Throwable failure) {
        if (isDue(failure.getClass().getName())) {
            LOG.error("gossip {}: a listener or watcher threw an exception", member, failure);
        }
    }

    /** Limits the rate of a log message, because a peer's messages could trigger it repeatedly. */
    private synchronized boolean isDue(String topic) {
        long now = clock.nanoTime();
        Long last = loggedNanos.get(topic);
        if (last != null && now - last < LOG_INTERVAL_NANOS) {
            return false;
        }
        loggedNanos.put(topic, now);
        return true;
    }
}
