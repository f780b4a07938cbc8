package io.dunlin.daemon.errors;

import io.dunlin.gossip.wire.PrintableText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;

/** Text from outside (a file, another program, an exception) as one printable line. */
public final class OneLine {
    /** Longer ones are cut: a message is to be read, not paged through. */
    private static final int LONGEST = 600;

    private OneLine() {}

    public static String of(String text) {
        var line = new StringBuilder();
        text.strip().codePoints().forEach(c -> {
            if (isInvisible(c)) {
                line.append(
                        "<U+%04X>".formatted(c)); // such as a no-break space from a web page, which looks like a blank
            } else if (!Character.isISOControl(c)) {
                line.appendCodePoint(c);
            } else if (!line.isEmpty() && line.charAt(line.length() - 1) != ' ') {
                line.append(' ');
            }
        });
        return line.length() <= LONGEST ? line.toString() : line.substring(0, LONGEST) + "…";
    }

    /**
     * JSON whose text a terminal shows and does not obey: what is not {@linkplain PrintableText printable} in it, of which the format itself escapes only
     * a part, is written as its number.
     */
    public static String json(String json) {
        var safe = new StringBuilder(json.length());
        json.chars().forEach(c -> {
            if (c == '\n' || c == '\r' || PrintableText.isPrintable((char) c)) { // of JSON that is indented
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

    /** Why a file could not be read or written, for a message that has the file's name already. */
    public static String reason(IOException failure) {
        return failure instanceof AccessDeniedException ? "permission denied" : of(failure);
    }

    /** What is to be said of a failure: its message, or its kind where it has none. */
    public static String of(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getSimpleName() : of(message);
    }
}
