package io.dunlin.swarm.spec;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a string into words as a shell does. Whitespace separates words unless it is quoted or escaped with a
 * backslash.
 */
public final class ShellWords {
    private ShellWords() {}

    /**
     * Returns the words of the string.
     *
     * @throws IllegalArgumentException if a quote is not closed
     */
    public static List<String> split(String text) {
        var words = new ArrayList<String>();
        var word = new StringBuilder();
        boolean isWord = false;
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == '\\' && quote != '\'' && i + 1 < text.length()) {
                i++;
                word.append(text.charAt(i));
                isWord = true;
            } else if (quote == 0 && (next == '"' || next == '\'')) {
                quote = next;
                isWord = true;
            } else if (next == quote) {
                quote = 0;
            } else if (quote == 0 && Character.isWhitespace(next)) {
                if (isWord) {
                    words.add(word.toString());
                }
                word.setLength(0);
                isWord = false;
            } else {
                word.append(next);
                isWord = true;
            }
        }
        if (quote != 0) {
            throw new IllegalArgumentException("unterminated quote " + quote);
        }
        if (isWord) {
            words.add(word.toString());
        }
        return words;
    }
}
