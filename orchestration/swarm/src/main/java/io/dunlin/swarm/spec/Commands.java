package io.dunlin.swarm.spec;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses commands, which are written either as a JSON array of words or as a line of text, as in a Dockerfile. */
public final class Commands {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final List<String> SHELL = List.of("/bin/sh", "-c");

    private Commands() {}

    /** Parses a JSON array, or splits any other text into words. */
    public static List<String> words(String text) {
        return withoutNul(array(text).orElseGet(() -> ShellWords.split(text)));
    }

    /** Parses a JSON array, or returns a command that passes any other text to the shell. */
    public static List<String> script(String text) {
        List<String> command = array(text)
                .orElseGet(() -> Stream.concat(SHELL.stream(), Stream.of(text)).toList());
        if (text.isBlank() || command.isEmpty() || command.getFirst().isBlank()) {
            throw new IllegalArgumentException("the command is empty");
        }
        return withoutNul(command);
    }

    /** Formats a command as a JSON array. */
    public static String format(List<String> command) {
        return JSON.valueToTree(command).toString();
    }

    private static Optional<List<String>> array(String text) {
        if (!text.stripLeading().startsWith("[")) {
            return Optional.empty();
        }
        try {
            var words = new ArrayList<String>();
            for (var word : JSON.readTree(text)) {
                if (!word.isTextual()) {
                    return Optional.empty();
                }
                words.add(word.textValue());
            }
            return Optional.of(words);
        } catch (JacksonException _) {
            return Optional.empty(); // A shell command such as "[ -f /ready ]" also starts with a bracket.
        }
    }

    private static List<String> withoutNul(List<String> command) {
        if (command.stream().anyMatch(word -> word.indexOf(0) >= 0)) {
            throw new IllegalArgumentException("the command contains a NUL character: remove it");
        }
        return List.copyOf(command);
    }
}
