package io.dunlin.overlay.input;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

    /** Makes a value from the user's input, and reports an {@link IllegalArgumentException} as bad input. */
    public static <T extends @Nullable Object> T validated(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }

    /** Like {@link #validated(Supplier)}, but starts the message with a prefix that says where the input is from. */
    public static <T extends @Nullable Object> T validated(String prefix, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new BadInput(prefix + e.getMessage(), e);
        }
    }
}
