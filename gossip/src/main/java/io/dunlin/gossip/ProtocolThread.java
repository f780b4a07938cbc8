package io.dunlin.gossip;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.callbacks.Callbacks;
import io.dunlin.gossip.hooks.NonBlocking;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.internal.Clock;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread that runs a member's protocol, as its callers see it. It passes their requests to the event loop until the
 * member is closed. Thread-safe.
 */
final class ProtocolThread {
    private final String member;
    private final GossipThreads threads;
    private final boolean ownsThreads;
    private final EventLoop loop;
    private final Clock clock;
    private final Callbacks callbacks;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    private volatile @Nullable Runnable afterStop;

    /** Stops the protocol. Confined to the event loop. */
    private Runnable lastTask = () -> {};

    /** Uses a thread of the shared pool or, if there is none, starts one for this member. */
    ProtocolThread(String member, @Nullable GossipThreads shared, GossipListener listener) throws IOException {
        this.member = member;
        this.threads = shared == null ? GossipThreads.of(member, Supervisor.of(listener)) : shared;
        this.ownsThreads = shared == null;
        GossipThreads.Pair pair = threads.next();
        this.loop = pair.loop();
        this.clock = pair.clock();
        this.callbacks = new Callbacks(member, clock, listener instanceof NonBlocking ? null : pair.listeners());
    }

    EventLoop loop() {
        return loop;
    }

    Clock clock() {
        return clock;
    }

    Callbacks callbacks() {
        return callbacks;
    }

    /** Runs the member's first task, and waits for it and for its events. {@link #close} runs the last task. */
    void start(Callable<?> first, Runnable last) throws IOException {
        threads.add(this);
        var _ = call(() -> {
            requireOpen();
            lastTask = last;
            return first.call();
        });
        callbacks.flush();
    }

    /** Sets an action that {@link #close} runs once the member has stopped, even if it has never started. */
    void runAfterStop(@Nullable Runnable action) {
        afterStop = action;
    }

    /** Runs a task on the event loop, unless the member is closed before its turn. */
    void run(Runnable task) {
        requireOpen();
        clock.execute(() -> {
            if (!closed.get()) {
                task.run();
            }
        });
    }

    /** Runs a request on the event loop. The future completes on a new thread, after the request's events. */
    <T> CompletableFuture<T> submit(Consumer<Consumer<T>> request) {
        requireOpen();
        return Callbacks.detached(callbacks.request(request));
    }

    /** Like {@link #submit}, for a request that causes no events. */
    <T> CompletableFuture<T> submitUnordered(Consumer<Consumer<T>> request) {
        requireOpen();
        return Callbacks.detached(callbacks.requestUnordered(request));
    }

    /** Runs a task on the event loop and waits for its result. If called on the event loop, runs the task directly. */
    private <T> T call(Callable<T> task) throws IOException {
        try {
            return loop.inEventLoop() ? task.call() : loop.submit(task).get();
        } catch (ExecutionException e) {
            throw rethrow(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while gossip " + member + " was starting", e);
        } catch (Exception e) {
            throw rethrow(e);
        }
    }

    private static IOException rethrow(@Nullable Throwable failure) {
        if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof IOException io ? io : new IOException(failure);
    }

    boolean isClosed() {
        return closed.get();
    }

    void requireOpen() {
        if (closed.get()) {
            throw callbacks.closed();
        }
    }

    /** Runs the member's last task, and waits for it, for its events, and for an event loop of its own. Idempotent. */
    void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        if (loop.inEventLoop()) {
            stop();
        } else if (loop.offer(this::stop)) {
            var _ = stopped.join();
        } else { // The pool is being closed at the same time.
            loop.awaitTermination();
            callbacks.stop();
        }
        Runnable action = afterStop;
        if (action != null) {
            action.run();
        }
        callbacks.close();
        threads.remove(this);
        if (ownsThreads) {
            threads.close();
        }
    }

    private void stop() {
        try {
            lastTask.run();
        } finally {
            callbacks.stop();
            stopped.complete(true);
        }
    }
}
