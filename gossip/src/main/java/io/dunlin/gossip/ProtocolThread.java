package io.dunlin.gossip;

import io.dunlin.gossip.loop.EventLoop;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread that runs a member's protocol, as its callers see it. It passes their requests to the event loop until the
 * member is closed, and then fails those that are still unanswered. Thread-safe.
 */
final class ProtocolThread {
    private final String member;
    private final GossipThreads threads;
    private final boolean ownsThreads;
    private final EventLoop loop;
    private final Set<CompletableFuture<?>> pendingFutures = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Uses a thread of the shared pool or, if there is none, starts one for this member. */
    ProtocolThread(String member, @Nullable GossipThreads shared) throws IOException {
        this.member = member;
        this.threads = shared == null ? GossipThreads.of(member) : shared;
        this.ownsThreads = shared == null;
        this.loop = threads.next();
    }

    EventLoop loop() {
        return loop;
    }

    /** Runs a task on the event loop, unless the member is closed before its turn. */
    void run(Runnable task) {
        requireOpen();
        try {
            loop.execute(() -> {
                if (!closed.get()) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException e) {
            throw closed();
        }
    }

    /**
     * Runs a request on the event loop. The future is completed on another thread, because its dependent actions may be
     * slow. That is not one of the common pool, which the application may have occupied.
     */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are deliberately compared by identity
    <T> CompletableFuture<T> submit(Consumer<Consumer<T>> request) {
        var future = new CompletableFuture<T>();
        pendingFutures.add(future);
        run(() -> request.accept(answer -> {
            pendingFutures.remove(future);
            future.completeAsync(() -> answer, Thread.ofPlatform().daemon().name("dunlin-gossip-answer")::start);
        }));
        return future;
    }

    /** Runs a task on the event loop and waits for its result. If called on the event loop, runs the task directly. */
    <T> T call(Callable<T> task) throws IOException {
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
            throw closed();
        }
    }

    private IllegalStateException closed() {
        return new IllegalStateException("gossip \"" + member + "\" is closed");
    }

    /** Runs the member's last task, and waits for it and for a thread of its own to end. Idempotent. */
    void close(Runnable lastTask) {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        Runnable end = () -> {
            lastTask.run();
            pendingFutures.forEach(future -> future.completeExceptionally(closed()));
        };
        if (loop.inEventLoop()) {
            end.run();
            if (ownsThreads) {
                threads.shutdown(); // A thread cannot wait for itself.
            }
        } else {
            var ended = new CompletableFuture<Boolean>();
            loop.execute(() -> {
                try {
                    end.run();
                } finally {
                    ended.complete(true);
                }
            });
            ended.join();
            release();
        }
    }

    /** Stops the thread and waits for it, unless it is shared. */
    void release() {
        if (ownsThreads) {
            threads.close();
        }
    }
}
