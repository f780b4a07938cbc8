package io.dunlin.common.text;

import io.dunlin.common.log.PrintableText;

/** Prepares input that has not been validated for an error message, which it must neither flood nor break into lines. */
public final class Excerpt {
    /** Enough for any host name (RFC 1035), so that a mistake in ordinary input is shown in full. */
    static final int MAX_LENGTH = 256;

    private Excerpt() {}

    /** Returns the {@linkplain PrintableText printable} form of a value. A long one is cut, and ends in "...". */
    public static String of(Object value) {
        String text = String.valueOf(value);
        if (text.length() <= MAX_LENGTH) {
            return PrintableText.of(text);
        }
        int end = Character.isHighSurrogate(text.charAt(MAX_LENGTH - 1)) ? MAX_LENGTH - 1 : MAX_LENGTH;
        return PrintableText.of(text.substring(0, end)) + "...";
    }
}
