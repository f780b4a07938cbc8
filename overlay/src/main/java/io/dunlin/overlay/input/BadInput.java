package io.dunlin.overlay.input;

/**
 * Signals an error that the user can correct. The message is one line that states the invalid value, the expected value
 * and the remedy.
 */
public final class BadInput extends RuntimeException {
    private static final long serialVersionUID = 1;

    public BadInput(String message) {
        super(OneLine.of(message));
    }

    public BadInput(String message, Throwable cause) {
        super(OneLine.of(message), cause);
    }

    /** Creates an exception that uses the message of its cause. */
    public BadInput(Throwable cause) {
        super(OneLine.of(cause), cause);
    }
}
