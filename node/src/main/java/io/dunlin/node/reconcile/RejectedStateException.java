package io.dunlin.node.reconcile;

import io.dunlin.node.RefusedException;

/** Thrown if a desired state is inconsistent or cannot be applied on this node, so that retrying would not help unless it {@link #isUnavailable}. The message is meant for the user. */
public final class RejectedStateException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public RejectedStateException(String message) {
        super(message);
    }

    public RejectedStateException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns whether the only cause is that other nodes did not answer, or that the wait for them was interrupted. */
    public boolean isUnavailable() {
        return getCause() instanceof RefusedException refused
                && (refused.reason() == RefusedException.Reason.UNAVAILABLE
                        || refused.reason() == RefusedException.Reason.INTERRUPTED);
    }
}
