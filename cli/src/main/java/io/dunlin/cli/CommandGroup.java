package io.dunlin.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * A command that only groups subcommands. Running it without a subcommand is a usage error, whose message lists the
 * subcommands.
 */
abstract class CommandGroup extends ConsoleCommand implements Runnable {
    @Override
    public final void run() {
        List<String> names = spec().subcommands().values().stream()
                .map(CommandLine::getCommandName)
                .distinct()
                .toList();
        List<String> first = names.subList(0, names.size() - 1);
        throw new ParameterException(
                commandLine(),
                "missing command: expected " + String.join(", ", first) + " or " + names.get(names.size() - 1));
    }
}
