package io.dunlin.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * A command that only groups subcommands. Running it without a subcommand is a usage error, whose message lists the
 * subcommands.
 */
abstract class CommandGroup implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Override
    public final void run() {
        var names = new ArrayList<String>(spec.subcommands().keySet());
        List<String> first = names.subList(0, names.size() - 1);
        throw new ParameterException(
                spec.commandLine(),
                "missing command: expected " + String.join(", ", first) + " or " + names.get(names.size() - 1));
    }
}
