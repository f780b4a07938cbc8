package io.dunlin.common.log;

import org.jspecify.annotations.Nullable;

/**
 * A sanitized copy of an exception. It is logged instead of the original if any message in the cause chain contains
 * unprintable characters.
 */
final class PrintableFailure extends Exception {
    private static final long serialVersionUID = 1;

    /** The maximum length of the cause chain to follow, because the chain may be cyclic. */
    private static final int MAX_CAUSES = 16;

    private PrintableFailure(String text, StackTraceElement[] stack, @Nullable Throwable cause) {
        super(text, cause, false, true);
        setStackTrace(stack);
    }

    /** Returns a sanitized copy of {@code failure}, or {@code failure} itself if all its messages are printable. */
    static Throwable of(Throwable failure) {
        int causes = 0;
        boolean isPrintable = true;
        for (Throwable each = failure; each != null && causes < MAX_CAUSES; each = each.getCause()) {
            isPrintable &= isPrintable(each.toString());
            causes++;
        }
        return isPrintable ? failure : copy(failure, causes);
    }

    /** Copies an exception and its causes with sanitized messages. Suppressed exceptions are omitted. */
    private static PrintableFailure copy(Throwable failure, int causes) {
        Throwable cause = causes > 1 ? failure.getCause() : null;
        return new PrintableFailure(
                PrintableText.of(failure.toString()),
                failure.getStackTrace(),
                cause == null ? null : copy(cause, causes - 1));
    }

    private static boolean isPrintable(String text) {
        return PrintableText.of(text).equals(text);
    }

    /**
     * Returns the sanitized {@code toString()} of the original exception, so that the stack trace starts with the
     * original class name.
     */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return String.valueOf(getMessage());
    }
}
