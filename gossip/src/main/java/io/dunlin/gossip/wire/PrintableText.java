package io.dunlin.gossip.wire;

/**
 * Sanitizes text from other machines, files or programs for a log or a terminal. Otherwise, an attacker who controls a
 * name could forge log lines or send escape sequences to the terminal.
 */
public final class PrintableText {
    private PrintableText() {}

    /** Returns {@code text} with a space in place of each character that {@link #isPrintable} rejects. */
    public static String of(String text) {
        int i = 0;
        while (i < text.length() && isPrintable(text.charAt(i))) {
            i++;
        }
        if (i == text.length()) {
            return text;
        }
        char[] all = text.toCharArray();
        for (; i < all.length; i++) {
            all[i] = isPrintable(all[i]) ? all[i] : ' ';
        }
        return new String(all);
    }

    /**
     * Returns whether a character neither ends a line nor changes how surrounding text is displayed. This excludes
     * control characters, including those from U+0080 that terminals also interpret (ECMA-48), line and paragraph
     * separators, and bidirectional controls (Unicode UAX 9).
     */
    public static boolean isPrintable(char c) {
        return !Character.isISOControl(c)
                && c != '\u2028'
                && c != '\u2029'
                && !(c >= '\u202a' && c <= '\u202e')
                && !(c >= '\u2066' && c <= '\u2069');
    }
}
