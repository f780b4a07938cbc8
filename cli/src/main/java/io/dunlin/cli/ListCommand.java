package io.dunlin.cli;

import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base class of commands that list objects, with the options of Docker's {@code ls} commands. */
abstract class ListCommand extends ClientCommand {
    @Mixin
    private FormatOption format = new FormatOption();

    @Option(
            names = {"-q", "--quiet"},
            description = "Print only IDs or names.")
    private boolean isQuiet;

    @Override
    final FormatOption format() {
        return format;
    }

    /**
     * Returns the output for a list.
     *
     * @param json the complete reply, for {@code --json}
     * @param name returns the ID or name by which other commands refer to an object
     * @param lines the human-readable form
     */
    final <T> Output output(Object json, List<T> objects, Function<T, String> name, List<String> lines) {
        return output(json, objects, name, lines, List.of());
    }

    /** Returns the output for a list, with warnings that are printed only after the human-readable form. */
    final <T> Output output(
            Object json, List<T> objects, Function<T, String> name, List<String> lines, List<String> warnings) {
        return isQuiet
                ? new Output(json, objects, objects.stream().map(name).toList())
                : new Output(json, objects, lines, warnings);
    }
}
