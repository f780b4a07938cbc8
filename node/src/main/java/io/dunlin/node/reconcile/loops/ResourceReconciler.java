package io.dunlin.node.reconcile.loops;

import java.time.Duration;
import java.util.Optional;

/**
 * Reconciles one resource with its desired state until the resource is removed or the node stops. {@link ReconcileLoop} calls
 * it from one thread at a time.
 */
public interface ResourceReconciler {
    /** The delay that means that the resource needs no further pass. */
    Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);

    /**
     * Compares the actual state with the desired state and corrects any difference. May block.
     *
     * @return the delay until the next {@linkplain #isCurrent check}, or {@link #NEVER}
     * @throws RuntimeException if the failure is permanent
     */
    Duration reconcile();

    /** Returns whether a pass would change nothing. It must be quick, because one thread asks all reconcilers. */
    boolean isCurrent();

    /**
     * Returns whether the reconciler has converged: either the resource is ready, or its workload does not exist and
     * there is nothing to do.
     */
    boolean isSettled();

    /** Returns a human-readable reason why the resource is not ready, or empty if it is ready. Thread-safe. */
    Optional<String> pendingReason();

    /** Removes the resource if it has been created. {@link #reconcile} is not called again afterwards. */
    void remove();
}
