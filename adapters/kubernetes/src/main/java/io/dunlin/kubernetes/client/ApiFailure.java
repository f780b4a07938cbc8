package io.dunlin.kubernetes.client;

import java.io.IOException;

/** A failed request. The message gives the cause and the remedy, and contains neither the token nor a server's text. */
public final class ApiFailure extends IOException {
    private static final long serialVersionUID = 1;

    /** What a failure means for the objects that were read before it. */
    public enum Reason {
        /** There was no usable answer, so they remain the best knowledge. */
        UNAVAILABLE,
        /** The server answered 401 or 403. If that lasts, they become outdated while the cluster changes. */
        REFUSED,
        /** Their successors do not fit in memory, so they are outdated. */
        TOO_LARGE
    }

    private final Reason reason;

    public ApiFailure(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    static ApiFailure unavailable(String what, Throwable cause, String remedy) {
        return new ApiFailure(Reason.UNAVAILABLE, what + " (" + describe(cause) + "): " + remedy);
    }

    /** Returns an exception's type and message. The type matters, because a file's exceptions only name the path. */
    public static String describe(Throwable cause) {
        String message = cause.getMessage();
        return cause.getClass().getSimpleName() + (message == null ? "" : ": " + message);
    }

    public Reason reason() {
        return reason;
    }
}
