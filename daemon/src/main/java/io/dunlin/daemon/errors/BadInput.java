package io.dunlin.daemon.errors;

/**
 * Signals a mistake that the user can correct. The message is one line that names the given value, the expected one and
 * the remedy.
 */
public final class BadInput extends RuntimeException {
    private static final long serialVersionUID = 1;

    public BadInput(String message) {
        super(OneLine.of(message));
    }

    public BadInput(String message, Throwable cause) {
        super(OneLine.of(message), cause);
    }

    /** Reports a failure with its own message. */
    public BadInput(Throwable cause) {
        super(OneLine.of(cause), cause);
    }
}
