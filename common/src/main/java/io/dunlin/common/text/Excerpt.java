package io.dunlin.common.text;

import io.dunlin.common.log.PrintableText;

/** Prepares input that has not been validated for an error message, which it must neither flood nor break into lines. */
public final class Excerpt {
    /** Enough for any host name (RFC 1035), so that a mistake in ordinary input is shown in full. */
    static final int MAX_LENGTH = 256;

    private Excerpt() {}

    /**
     * Returns a value with Java's escapes for the characters that are not {@linkplain PrintableText#isPrintable printable}.
     * A long one is cut, and ends in "...".
     */
    public static String of(Object value) {
        String text = String.valueOf(value);
        var excerpt = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (excerpt.length() >= MAX_LENGTH) {
                int end = excerpt.length() - (Character.isHighSurrogate(text.charAt(i - 1)) ? 1 : 0);
                return excerpt.substring(0, end) + "...";
            }
            switch (c) {
                case '\n' -> excerpt.append("\\n");
                case '\r' -> excerpt.append("\\r");
                case '\t' -> excerpt.append("\\t");
                default ->
                    excerpt.append(PrintableText.isPrintable(c) ? String.valueOf(c) : "\\u%04x".formatted((int) c));
            }
        }
        return excerpt.toString();
    }
}
