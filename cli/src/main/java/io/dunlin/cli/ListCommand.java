package io.dunlin.cli;

import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base class of commands that list objects, with the options of Docker's {@code ls} commands. */
abstract class ListCommand extends ClientCommand {
    @Mixin
    FormatOption format = new FormatOption();

    @Option(
            names = {"-q", "--quiet"},
            description = "Print only IDs or names.")
    private boolean isQuiet;

    /**
     * Builds the output of a list command.
     *
     * @param json the complete reply, for {@code --json}
     * @param name extracts an object's ID or name, in the form that other commands accept
     * @param lines the human-readable output
     */
    final <T> Output output(Object json, List<T> objects, Function<T, String> name, List<String> lines) {
        return output(json, objects, name, lines, List.of());
    }

    /**
     * Builds the output of a list command, with warnings. The warnings follow the human-readable output, and are
     * omitted in quiet and JSON modes.
     */
    final <T> Output output(
            Object json, List<T> objects, Function<T, String> name, List<String> lines, List<String> warnings) {
        return isQuiet
                ? new Output(json, objects, objects.stream().map(name).toList())
                : new Output(json, objects, lines, warnings);
    }
}
