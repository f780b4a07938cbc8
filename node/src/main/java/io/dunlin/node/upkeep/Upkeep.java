package io.dunlin.node.upkeep;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs each resource's reconciler on its own virtual thread, so that none blocks another. Thread-safe. */
public final class Upkeep implements AutoCloseable {
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

    /**
     * A resource that is not up.
     *
     * @param what the name under which the resource was registered with {@link Upkeep}
     * @param why the human-readable reason
     */
    public record Waiting(String what, String why) {}

    /**
     * The progress of one resource. If the resource fails permanently, both futures complete exceptionally, but it is
     * still retried.
     *
     * @param tried completes after the first pass
     * @param settled completes when the resource is settled for the first time
     */
    public record Progress(CompletableFuture<@Nullable Void> tried, CompletableFuture<@Nullable Void> settled) {}

    /** The workers in registration order. */
    private final Map<Kept, Keeper> keepers = new LinkedHashMap<>();

    private boolean isClosed; // guarded by keepers

    /** Reconciles one resource repeatedly until it is stopped. */
    private static final class Keeper {
        final String name;
        final Kept kept;
        final Progress progress = new Progress(new CompletableFuture<>(), new CompletableFuture<>());
        final Thread thread;

        /** Signals the stop. An interrupt alone is not enough, because the reconciler may consume it. */
        final CountDownLatch closed = new CountDownLatch(1);

        /** The exception that the last pass threw, or null if it returned normally. */
        volatile @Nullable Throwable failure;

        Keeper(Kept kept, String name) {
            this.name = name;
            this.kept = kept;
            this.thread = Thread.ofVirtual().name("upkeep " + name).unstarted(this::run);
        }

        private Duration look() {
            try {
                Duration pause = kept.look();
                failure = null;
                if (kept.isSettled()) {
                    progress.settled().complete(null);
                }
                progress.tried().complete(null);
                return pause;
            } catch (RuntimeException | Error e) {
                failure = e;
                progress.settled().completeExceptionally(e);
                progress.tried().completeExceptionally(e);
                return AFTER_FAILURE;
            }
        }

        Optional<String> waitsFor() {
            return kept.waitsFor().or(() -> Optional.ofNullable(failure).map(Throwable::toString));
        }

        /** Completes the futures, so that no caller keeps waiting for a removed resource. */
        void endProgress() {
            progress.tried().complete(null);
            progress.settled().complete(null);
        }

        private void run() {
            try {
                Duration pause = Duration.ZERO;
                while (!closed.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                    pause = look();
                }
            } catch (InterruptedException e) {
                // Interrupted by stop().
            }
        }
    }

    /** Starts reconciling a resource, unless this object is closed. */
    public Progress keep(Kept kept, String name) {
        var keeper = new Keeper(kept, name);
        synchronized (keepers) {
            if (isClosed) {
                keeper.endProgress();
            } else {
                keepers.put(kept, keeper);
                keeper.thread.start();
            }
        }
        return keeper.progress;
    }

    /** Stops reconciling the resources and removes them. Blocks until they are removed. */
    public void drop(Collection<Kept> some) {
        var dropped = new ArrayList<Keeper>();
        synchronized (keepers) {
            for (Kept each : some) {
                Keeper keeper = keepers.remove(each);
                if (keeper != null) {
                    dropped.add(keeper);
                }
            }
        }
        stop(dropped);
        for (Keeper keeper : dropped) {
            keeper.kept.takeDown();
            keeper.endProgress();
        }
    }

    /** Returns the resources that are not up, with their reasons, in registration order. */
    public List<Waiting> waiting() {
        List<Keeper> all;
        synchronized (keepers) {
            all = List.copyOf(keepers.values());
        }
        return all.stream()
                .flatMap(keeper -> keeper.waitsFor().stream().map(why -> new Waiting(keeper.name, why)))
                .toList();
    }

    /**
     * Waits without a timeout until all resources are settled.
     *
     * @throws RuntimeException as soon as one of them fails permanently
     */
    public void awaitSettled() throws InterruptedException {
        List<CompletableFuture<@Nullable Void>> all;
        synchronized (keepers) {
            all = keepers.values().stream()
                    .map(keeper -> keeper.progress.settled())
                    .toList();
        }
        await(all);
    }

    /** Waits until all the futures have completed, or throws as soon as one of them fails. */
    public static void await(List<CompletableFuture<@Nullable Void>> some) throws InterruptedException {
        var failed = new CompletableFuture<@Nullable Void>();
        for (CompletableFuture<@Nullable Void> each : some) {
            var _ = each.whenComplete((_, failure) -> {
                if (failure != null) {
                    failed.completeExceptionally(failure);
                }
            });
        }
        try {
            CompletableFuture.anyOf(failed, CompletableFuture.allOf(some.toArray(CompletableFuture[]::new)))
                    .get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }

    /**
     * Stops all reconcilers and releases waiting callers. Resources stay up until the node stops, which preserves their
     * addresses for the next start.
     */
    @Override
    public void close() {
        List<Keeper> all;
        synchronized (keepers) {
            isClosed = true;
            all = List.copyOf(keepers.values());
            keepers.clear();
        }
        stop(all);
        all.forEach(Keeper::endProgress);
    }

    private static void stop(List<Keeper> all) {
        for (Keeper keeper : all) {
            keeper.closed.countDown();
            keeper.thread.interrupt();
        }
        all.forEach(keeper -> joinUninterruptibly(keeper.thread));
    }

    private static void joinUninterruptibly(Thread thread) {
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
