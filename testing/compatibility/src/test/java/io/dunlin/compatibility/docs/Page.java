package io.dunlin.compatibility.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A Markdown page.
 *
 * @param name the path relative to the project's root
 */
record Page(String name, String text) {
    static final Path PROJECT = Path.of("../..");

    private static final Pattern FENCE = Pattern.compile("(?ms)^ *```(\\w*) *([^\n]*)\n(.*?)^ *```$");

    /**
     * A fenced code block.
     *
     * @param label the text after the language, such as the file name of a complete program; may be empty
     * @param line the number of the line that opens the block
     */
    record Block(String language, String label, String code, long line) {}

    static Page read(String name) {
        try {
            return new Page(name, Files.readString(PROJECT.resolve(name)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<Block> blocks(String language) {
        return FENCE.matcher(text)
                .results()
                .map(fence -> new Block(
                        fence.group(1),
                        fence.group(2),
                        fence.group(3),
                        text.substring(0, fence.start()).lines().count() + 1))
                .filter(block -> block.language().equals(language))
                .toList();
    }

    /** Returns the text without its fenced code blocks. */
    String prose() {
        return FENCE.matcher(text).replaceAll("");
    }

    /** Returns the text without the code blocks of one language. */
    String without(String language) {
        return FENCE.matcher(text).replaceAll(fence -> fence.group(1).equals(language) ? "" : "$0");
    }
}
