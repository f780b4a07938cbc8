package io.dunlin.node.reconcile;

/** Thrown if a desired state is inconsistent or cannot be applied on this node, so that retrying would not help. The message is meant for the user. */
public final class RejectedStateException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public RejectedStateException(String message) {
        super(message);
    }

    public RejectedStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
