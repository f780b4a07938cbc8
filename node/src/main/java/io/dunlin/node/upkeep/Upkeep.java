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

/** Works on everything that is kept, each thing on a virtual thread of its own, so that none holds up another. Any thread. */
public final class Upkeep implements AutoCloseable {
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

    /**
     * Something that is not up.
     *
     * @param what as it was named when {@link Upkeep} began to keep it
     * @param why for people
     */
    public record Waiting(String what, String why) {}

    /**
     * How the work on one thing goes. Both fail with what waiting cannot mend, if that is why it is not up. It is tried again all the same.
     *
     * @param tried is completed when everything that can be done at once has been done
     * @param settled is completed when it is settled for the first time
     */
    public record Progress(CompletableFuture<@Nullable Void> tried, CompletableFuture<@Nullable Void> settled) {}

    /** In the order in which they were to be kept. */
    private final Map<Kept, Keeper> keepers = new LinkedHashMap<>();

    private boolean isClosed; // under the lock of keepers

    /** Works on one thing until it is interrupted. */
    private static final class Keeper {
        final String name;
        final Kept kept;
        final Progress progress = new Progress(new CompletableFuture<>(), new CompletableFuture<>());
        final Thread thread;

        /** Counted down before the thread is interrupted: what it is working on may take the interrupt for its own. */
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

        /** Nobody is to wait for what is kept no more. */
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
                // closed
            }
        }
    }

    /** Begins to keep something, unless everything is about to end. */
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

    /** Keeps some things no more, and takes them down. Returns when they are down. */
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

    /** Lists what is not up, with the reason, in the order in which it was asked for. */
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
     * Waits until everything that is kept is settled, for as long as that takes.
     *
     * @throws RuntimeException what one of them failed with, as soon as it does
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

    /** The same for some of them. */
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

    /** Stops working, and ends all waiting for it. What is up stays up until the node ends, which keeps its addresses for the next start. */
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
