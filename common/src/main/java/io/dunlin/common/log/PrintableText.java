package io.dunlin.common.log;

/**
 * Sanitizes untrusted text before it is written to a log or a terminal. Such text may come from other machines, files
 * or programs. Without sanitizing, an attacker who controls a name could forge log lines or inject terminal escape
 * sequences.
 */
public final class PrintableText {
    private PrintableText() {}

    /** Returns {@code text} with each {@linkplain #isPrintable non-printable} character replaced by a space. */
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
     * Returns whether a character is safe to print, meaning that it neither ends a line nor changes how the surrounding
     * text is displayed. Returns false for control characters, line and paragraph separators, and bidirectional
     * controls (Unicode UAX 9). Control characters include the C1 set from U+0080, which terminals also interpret
     * (ECMA-48).
     */
    public static boolean isPrintable(char c) {
        return !Character.isISOControl(c)
                && c != '\u2028'
                && c != '\u2029'
                && !(c >= '\u202a' && c <= '\u202e')
                && !(c >= '\u2066' && c <= '\u2069');
    }
}
