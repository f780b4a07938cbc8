package io.dunlin.overlay.input;

import io.dunlin.common.log.PrintableText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;

/**
 * Sanitizes untrusted text into a single printable line. The text may come from a file, another program or an
 * exception.
 */
public final class OneLine {
    /** The number of characters after which a line is truncated. */
    private static final int MAX_LENGTH = 600;

    private OneLine() {}

    public static String of(String text) {
        var line = new StringBuilder();
        text.strip().codePoints().forEach(c -> {
            if (isInvisible(c)) {
                line.append(
                        // Show invisible characters as code points. For example, a no-break space copied from a web
                        // page would look like an ordinary space.
                        "<U+%04X>".formatted(c));
            } else if (!Character.isISOControl(c)) {
                line.appendCodePoint(c);
            } else if (!line.isEmpty() && line.charAt(line.length() - 1) != ' ') {
                line.append(' ');
            }
        });
        return line.length() <= MAX_LENGTH ? line.toString() : line.substring(0, MAX_LENGTH) + "…";
    }

    /**
     * Makes JSON safe to print on a terminal. JSON escapes only some control characters, so this method escapes every
     * other character that is not {@linkplain PrintableText printable}.
     */
    public static String json(String json) {
        var safe = new StringBuilder(json.length());
        json.chars().forEach(c -> {
            // Line breaks are kept, because they can only come from pretty-printing.
            if (c == '\n' || c == '\r' || PrintableText.isPrintable((char) c)) {
                safe.append((char) c);
            } else {
                safe.append("\\u%04x".formatted(c));
            }
        });
        return safe.toString();
    }

    private static boolean isInvisible(int c) {
        return c != ' ' && (Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT);
    }

    /** Returns the reason for a file I/O failure, for use in a message that already contains the file name. */
    public static String reason(IOException failure) {
        return failure instanceof AccessDeniedException ? "permission denied" : of(failure);
    }

    /** Returns the message of a failure as one line, or its class name if it has no message. */
    public static String of(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getSimpleName() : of(message);
    }
}
