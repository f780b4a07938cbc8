package io.dunlin.node.reconcile.loops;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.common.threads.Uninterruptibly;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The schedule and the outcome of one resource's passes. It has a thread only during a pass. Thread-safe. */
final class ReconciledResource {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Supervisor supervisor;
    private final ResourceReconciler reconciler;
    private final String name;
    private final Flag passEnded;
    private final ReconcileLoop.Progress progress =
            new ReconcileLoop.Progress(new CompletableFuture<>(), new CompletableFuture<>());

    /** The exception of the last pass, or null if that pass succeeded. */
    private volatile @Nullable Throwable failure;

    @GuardedBy("this")
    private @Nullable Thread runningPass;

    /** The delay that the last pass has asked for. It is also the interval between the checks that follow. */
    @GuardedBy("this")
    private long delayNanos;

    @GuardedBy("this")
    private long dueAt = System.nanoTime();

    @GuardedBy("this")
    private boolean isStopped;

    ReconciledResource(Supervisor supervisor, ResourceReconciler reconciler, String name, Flag passEnded) {
        this.supervisor = supervisor;
        this.reconciler = reconciler;
        this.name = name;
        this.passEnded = passEnded;
    }

    ReconcileLoop.Progress progress() {
        return progress;
    }

    /**
     * Checks the resource if that is due, and starts a pass unless it is current.
     *
     * @return the nanoseconds from {@code now} until the next check, or {@link Flag#FOREVER}
     */
    synchronized long check(long now) {
        if (isStopped || runningPass != null || delayNanos == ResourceReconciler.NEVER.toNanos()) {
            return Flag.FOREVER;
        }
        if (dueAt - now > 0) {
            return dueAt - now;
        }
        try {
            if (delayNanos == 0 || failure != null || !reconciler.isCurrent()) {
                runningPass = supervisor.spawn("dunlin-reconcile-" + name.replace(' ', '-'), this::runPass);
                return Flag.FOREVER;
            }
            // Resources with the same interval become due together, so that they share one wake-up.
            dueAt = now + delayNanos - Math.floorMod(now, delayNanos);
        } catch (RuntimeException | Error e) {
            dueAt = now + RETRY_DELAY.toNanos();
            fail(e);
        }
        return dueAt - now;
    }

    private void runPass() {
        Duration delay = RETRY_DELAY;
        try {
            delay = reconciler.reconcile();
            failure = null;
            if (reconciler.isSettled()) {
                progress.settled().complete(null);
            }
            progress.tried().complete(null);
        } catch (RuntimeException | Error e) {
            delay = RETRY_DELAY;
            fail(e);
        } finally {
            synchronized (this) {
                runningPass = null;
                delayNanos = delay.toNanos();
                dueAt = System.nanoTime() + delayNanos;
            }
            passEnded.set();
        }
    }

    /** Callers wait for the futures, and must learn of the failure. */
    private void fail(Throwable cause) {
        failure = cause;
        progress.settled().completeExceptionally(cause);
        progress.tried().completeExceptionally(cause);
    }

    /** Returns why the resource is not ready, or empty if it is. */
    Optional<ReconcileLoop.Waiting> waiting() {
        Optional<String> error = Optional.ofNullable(failure).map(Throwable::toString);
        return reconciler.pendingReason().or(() -> error).map(why -> new ReconcileLoop.Waiting(name, why));
    }

    /** Prevents further passes, and interrupts the current one. Does not wait. */
    synchronized void stop() {
        isStopped = true;
        if (runningPass != null) {
            runningPass.interrupt();
        }
    }

    /** Waits until the current pass has ended. */
    void awaitPass() {
        Thread pass;
        synchronized (this) {
            pass = runningPass;
        }
        if (pass != null) {
            Uninterruptibly.join(pass);
        }
    }

    /** Completes the futures, so that no caller keeps waiting for a resource that is no longer reconciled. */
    void completeProgress() {
        progress.tried().complete(null);
        progress.settled().complete(null);
    }
}
