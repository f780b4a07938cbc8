package io.dunlin.node.reconcile.loops;

import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.common.threads.Uninterruptibly;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs each resource's reconciler on its own virtual thread, so that reconcilers do not block each other. Thread-safe.
 */
public final class ReconcileLoop implements AutoCloseable {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * An endpoint, service or port that is not ready yet.
     *
     * @param what the name under which the resource was registered with {@link ReconcileLoop}
     * @param why the human-readable reason
     */
    public record Waiting(String what, String why) {}

    /**
     * The reconciliation progress of one resource. If the resource fails permanently, both futures complete
     * exceptionally, but reconciliation is still retried.
     *
     * @param tried completes after the first reconciliation pass
     * @param settled completes when the reconciler first {@linkplain ResourceReconciler#isSettled converges}
     */
    public record Progress(CompletableFuture<@Nullable Void> tried, CompletableFuture<@Nullable Void> settled) {}

    /** The reconciliation worker for each registered reconciler, in registration order. */
    private final Map<ResourceReconciler, Worker> workers = new LinkedHashMap<>();

    private boolean isClosed; // guarded by workers

    private final Supervisor supervisor;

    public ReconcileLoop(Supervisor supervisor) {
        this.supervisor = supervisor;
    }

    /** Reconciles one resource repeatedly until it is stopped. */
    private static final class Worker {
        final String name;
        final ResourceReconciler reconciler;
        final Progress progress = new Progress(new CompletableFuture<>(), new CompletableFuture<>());
        final Loop loop;

        /**
         * Tells the worker to stop. An interrupt alone is not enough, because the reconciler may clear the interrupt
         * status.
         */
        final Flag closed = new Flag();

        /** The exception thrown by the last reconciliation pass, or null if that pass succeeded. */
        volatile @Nullable Throwable failure;

        /** The time until the next round. Confined to the loop. */
        private Duration nextDelay = Duration.ZERO;

        Worker(Supervisor supervisor, ResourceReconciler reconciler, String name) {
            this.name = name;
            this.reconciler = reconciler;
            this.loop =
                    supervisor.loop("dunlin-reconcile-" + name.replace(' ', '-'), Loop.OnFailure.RESTART, this::step);
        }

        private Duration reconcileOnce() {
            try {
                Duration delay = reconciler.reconcile();
                failure = null;
                if (reconciler.isSettled()) {
                    progress.settled().complete(null);
                }
                progress.tried().complete(null);
                return delay;
            } catch (RuntimeException | Error e) {
                // Callers wait for these futures, and must learn of the failure.
                failure = e;
                progress.settled().completeExceptionally(e);
                progress.tried().completeExceptionally(e);
                return RETRY_DELAY;
            }
        }

        Optional<String> pendingReason() {
            return reconciler
                    .pendingReason()
                    .or(() -> Optional.ofNullable(failure).map(Throwable::toString));
        }

        /** Completes the futures, so that no caller keeps waiting for a removed resource. */
        void completeProgress() {
            progress.tried().complete(null);
            progress.settled().complete(null);
        }

        private boolean step() throws InterruptedException {
            if (closed.await(nextDelay.toNanos())) {
                return false;
            }
            nextDelay = Duration.ZERO; // If the round throws, the supervisor's pause is the only delay.
            nextDelay = reconcileOnce();
            return !nextDelay.equals(ResourceReconciler.NEVER);
        }
    }

    /** Starts reconciling a resource. Does nothing if this reconcile loop has been closed. */
    public Progress register(ResourceReconciler reconciler, String name) {
        var worker = new Worker(supervisor, reconciler, name);
        synchronized (workers) {
            if (isClosed) {
                worker.completeProgress();
            } else {
                worker.loop.start();
                workers.put(reconciler, worker);
            }
        }
        return worker.progress;
    }

    /** Stops reconciling the resources and removes them. Blocks until they are removed. */
    public void unregister(Collection<ResourceReconciler> some) {
        var removed = new ArrayList<Worker>();
        synchronized (workers) {
            for (ResourceReconciler each : some) {
                Worker worker = workers.remove(each);
                if (worker != null) {
                    removed.add(worker);
                }
            }
        }
        stop(removed);
        for (Worker worker : removed) {
            worker.reconciler.remove();
            worker.completeProgress();
        }
    }

    /** Returns the resources that are not ready, with the reason for each, in registration order. */
    public List<Waiting> waiting() {
        List<Worker> all;
        synchronized (workers) {
            all = List.copyOf(workers.values());
        }
        return all.stream()
                .flatMap(worker -> worker.pendingReason().stream().map(why -> new Waiting(worker.name, why)))
                .toList();
    }

    /**
     * Waits, without a timeout, until every reconciler has {@linkplain ResourceReconciler#isSettled converged}.
     *
     * @throws RuntimeException as soon as any resource fails permanently
     */
    public void awaitSettled() throws InterruptedException {
        List<CompletableFuture<@Nullable Void>> all;
        synchronized (workers) {
            all = workers.values().stream()
                    .map(worker -> worker.progress.settled())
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
     * Stops all reconcilers and unblocks any waiting callers. The resources are left in place until the node stops, so
     * that their addresses remain allocated across a restart.
     */
    @Override
    public void close() {
        List<Worker> all;
        synchronized (workers) {
            isClosed = true;
            all = List.copyOf(workers.values());
            workers.clear();
        }
        stop(all);
        all.forEach(Worker::completeProgress);
    }

    private static void stop(List<Worker> all) {
        for (Worker worker : all) {
            worker.closed.set();
            worker.loop.stop();
        }
        all.forEach(worker -> Uninterruptibly.join(worker.loop.thread()));
    }
}
