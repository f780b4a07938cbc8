package io.dunlin.cli;

import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that lists what a running node knows, with the flags of Docker's {@code ls}. */
abstract class ListQuestion extends Question {
    @Mixin
    private FormatOption format = new FormatOption();

    @Option(
            names = {"-q", "--quiet"},
            description = "Print ids or names alone.")
    private boolean isQuiet;

    @Override
    final FormatOption format() {
        return format;
    }

    /**
     * Answers with a list.
     *
     * @param json the whole of it
     * @param name what other commands take for one of the objects
     * @param lines the same for people
     */
    final <T> Answer answer(Object json, List<T> objects, Function<T, String> name, List<String> lines) {
        return answer(json, objects, name, lines, List.of());
    }

    /** Answers with a list that is followed by warnings, unless it is printed for a script. */
    final <T> Answer answer(
            Object json, List<T> objects, Function<T, String> name, List<String> lines, List<String> warnings) {
        return isQuiet
                ? new Answer(json, objects, objects.stream().map(name).toList())
                : new Answer(json, objects, lines, warnings);
    }
}
