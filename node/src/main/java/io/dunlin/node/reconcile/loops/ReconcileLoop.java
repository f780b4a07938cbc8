package io.dunlin.node.reconcile.loops;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.common.threads.Uninterruptibly;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps resources reconciled. One thread checks them all, and starts a pass for each that has work. A pass may block, so it
 * has a thread of its own, and an idle resource has none. Thread-safe.
 */
public final class ReconcileLoop implements AutoCloseable {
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

    private final Supervisor supervisor;
    private final Flag changed = new Flag();

    /** The resources, in registration order. */
    @GuardedBy("this")
    private final Map<ResourceReconciler, ReconciledResource> resources = new LinkedHashMap<>();

    /** The loop that checks the resources. It starts with the first of them. */
    @GuardedBy("this")
    private @Nullable Loop checker;

    @GuardedBy("this")
    private boolean isClosed;

    /** The time until the next resource is due. Confined to the checker's thread. */
    private long idleNanos;

    public ReconcileLoop(Supervisor supervisor) {
        this.supervisor = supervisor;
    }

    /**
     * Starts reconciling a resource. Does nothing if this reconcile loop has been closed.
     *
     * @throws java.util.concurrent.RejectedExecutionException if this is the first resource, and no thread can start
     */
    public synchronized Progress register(ResourceReconciler reconciler, String name) {
        var resource = new ReconciledResource(supervisor, reconciler, name, changed);
        if (isClosed) {
            resource.completeProgress();
            return resource.progress();
        }
        if (checker == null) {
            var rounds = new Rounds(this::checkAll, () -> changed.awaitAndClear(idleNanos));
            Loop loop = supervisor.loop("dunlin-reconcile", Loop.OnFailure.RESTART, rounds);
            loop.start();
            checker = loop;
        }
        resources.put(reconciler, resource);
        changed.set();
        return resource.progress();
    }

    private void checkAll() {
        long now = System.nanoTime();
        idleNanos = Flag.FOREVER;
        for (ReconciledResource resource : snapshot()) {
            idleNanos = Math.min(idleNanos, resource.check(now));
        }
        idleNanos -= System.nanoTime() - now;
    }

    private synchronized List<ReconciledResource> snapshot() {
        return List.copyOf(resources.values());
    }

    /** Stops reconciling the resources and removes them. Blocks until they are removed. */
    public void unregister(Collection<ResourceReconciler> some) {
        var removed = new LinkedHashMap<ResourceReconciler, ReconciledResource>();
        synchronized (this) {
            for (ResourceReconciler each : some) {
                ReconciledResource resource = resources.remove(each);
                if (resource != null) {
                    removed.put(each, resource);
                }
            }
        }
        stop(removed.values());
        removed.forEach((reconciler, resource) -> {
            reconciler.remove();
            resource.completeProgress();
        });
    }

    /** Returns the resources that are not ready, with the reason for each, in registration order. */
    public List<Waiting> waiting() {
        return snapshot().stream().flatMap(each -> each.waiting().stream()).toList();
    }

    /**
     * Waits, without a timeout, until every reconciler has {@linkplain ResourceReconciler#isSettled converged}.
     *
     * @throws RuntimeException as soon as any resource fails permanently
     */
    public void awaitSettled() throws InterruptedException {
        await(snapshot().stream().map(each -> each.progress().settled()).toList());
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
        List<ReconciledResource> all;
        Loop loop;
        synchronized (this) {
            isClosed = true;
            all = snapshot();
            resources.clear();
            loop = checker;
        }
        stop(all);
        all.forEach(ReconciledResource::completeProgress);
        if (loop != null) {
            loop.stop();
            Uninterruptibly.join(loop.thread());
        }
    }

    private static void stop(Collection<ReconciledResource> some) {
        some.forEach(ReconciledResource::stop);
        some.forEach(ReconciledResource::awaitPass);
    }
}
