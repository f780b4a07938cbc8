package io.dunlin.node;

import java.io.Serial;

/**
 * Signals that the state of a node or its cluster does not permit a call, such as {@link OverlayNetwork#attach}. The call
 * has changed nothing. {@link #isTemporary} tells whether to retry it.
 *
 * @since 0.7.0
 */
public final class RefusedException extends IllegalStateException {
    @Serial
    private static final long serialVersionUID = 1;

    /** Why a call was refused. Later versions may add reasons, so give a {@code switch} a default case. */
    public enum Reason {
        /** No address, subnet or VNI is free. One becomes free when it is released and its quarantine has ended. */
        EXHAUSTED,
        /** Another endpoint, service or network has the name. */
        NAME_IN_USE,
        /** Another endpoint, service or network has the requested address, subnet or VNI. */
        ADDRESS_IN_USE,
        /** The network or service exists, but differs from the specification. */
        MISMATCH,
        /** The node, network or endpoint has been closed. */
        CLOSED,
        /** The calling thread was interrupted while it waited. Its interrupt status is still set. */
        INTERRUPTED,
        /** A network could not be looked up or created, because the managers or other nodes did not answer in time. */
        UNAVAILABLE,
        /**
         * The network does not exist, and the call may not create it: the node belongs to a swarm, or the options ask
         * for an {@linkplain NetworkOptions#existing existing} network.
         *
         * @since 0.8.0
         */
        NOT_FOUND
    }

    private final Reason reason;

    /** Creates an exception with the given reason and message. */
    public RefusedException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Creates an exception with the given reason, message and cause. */
    public RefusedException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns why the call was refused. */
    public Reason reason() {
        return reason;
    }

    /** Returns whether the same call may succeed later, without any change by the caller. */
    public boolean isTemporary() {
        return reason == Reason.EXHAUSTED || reason == Reason.UNAVAILABLE;
    }
}
