package io.dunlin.swarm;

/** Thrown if the managers reject a request. The message is meant for users, and {@link #reason()} for programs. */
public final class SwarmException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    /** Why a request was rejected. Later versions may add reasons. */
    public enum Reason {
        /** The object, or another one that the request refers to, does not exist. */
        NOT_FOUND,
        /** Another object has the requested name. */
        ALREADY_EXISTS,
        /** The object cannot be removed while others depend on it, or a port, address or subnet is taken. */
        IN_USE,
        /** The object has been changed since the caller read its {@link Revision}. */
        OUT_OF_SEQUENCE,
        /** The request cannot be carried out for any other reason. */
        INVALID
    }

    private final Reason reason;

    public SwarmException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
