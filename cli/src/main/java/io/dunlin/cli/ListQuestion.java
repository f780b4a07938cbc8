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
        return new Answer(json, objects, isQuiet ? objects.stream().map(name).toList() : lines);
    }
}
