package com.example.tls;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Keeps a fixed number of asynchronous calls in flight, and counts those that complete. One failure ends the run. */
final class ClosedLoop {
    private final Consumer<ClosedLoop> call;
    private final long endNanos;
    private final AtomicInteger running;
    private final LongAdder completed = new LongAdder();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private ClosedLoop(Consumer<ClosedLoop> call, long endNanos, int concurrency) {
        this.call = call;
        this.endNanos = endNanos;
        this.running = new AtomicInteger(concurrency);
    }

    /** Returns the calls per second. Each call must report to {@link #succeeded} or {@link #failed}. */
    static double measure(int concurrency, double seconds, Consumer<ClosedLoop> call)
            throws ExecutionException, InterruptedException {
        long start = System.nanoTime();
        var loop = new ClosedLoop(call, start + (long) (seconds * 1e9), concurrency);
        for (int i = 0; i < concurrency; i++) {
            call.accept(loop);
        }
        loop.done.get();
        return loop.completed.sum() * 1e9 / (System.nanoTime() - start);
    }

    void succeeded() {
        completed.increment();
        if (System.nanoTime() - endNanos < 0) {
            call.accept(this);
        } else if (running.decrementAndGet() == 0) {
            done.complete(null);
        }
    }

    void failed(Throwable failure) {
        done.completeExceptionally(failure);
    }
}
