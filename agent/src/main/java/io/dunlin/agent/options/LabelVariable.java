package io.dunlin.agent.options;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Splits {@code DUNLIN_LABEL}, in which a space can separate two labels or be part of a value. The words after a value are
 * labels of their own if they all start with a lower-case letter, as keys do by convention. So {@code tier=data canary}
 * is two labels, and {@code team=Site Reliability} is one.
 */
final class LabelVariable {
    private LabelVariable() {}

    static List<String> split(String text) {
        return phrases(text).flatMap(phrase -> labels(phrase).stream()).toList();
    }

    /** Returns whether a part is read as several labels, but may have been meant as one. */
    static boolean isAmbiguous(String text) {
        return phrases(text)
                .anyMatch(phrase -> phrase.contains("=") && labels(phrase).size() > 1);
    }

    /** Splits at commas, and before each word that has an equals sign. */
    private static Stream<String> phrases(String text) {
        return Arrays.stream(text.split(",|\\s(?=[^\\s,]*=)"))
                .map(String::strip)
                .filter(each -> !each.isEmpty());
    }

    private static List<String> labels(String phrase) {
        List<String> words = List.of(phrase.split("\\s+"));
        boolean areKeys = words.stream().skip(1).allMatch(word -> Character.isLowerCase(word.charAt(0)));
        return areKeys || !phrase.contains("=") ? words : List.of(phrase);
    }
}
