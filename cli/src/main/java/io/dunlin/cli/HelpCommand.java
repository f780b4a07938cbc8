package io.dunlin.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code overlay-node help}: prints the help for a command, like its {@code --help} option. */
@Command(
        name = "help",
        description = "Show help for a command.",
        footer = {"  overlay-node help run", "  overlay-node help service create"})
final class HelpCommand extends ConsoleCommand implements Runnable {
    @Parameters(
            paramLabel = "COMMAND",
            arity = "0..*",
            description = "The command, such as \"run\" or \"service create\".")
    private List<String> names = List.of();

    @Override
    public void run() {
        CommandLine command = spec().parent().commandLine();
        for (String name : names) {
            CommandLine next = command.getSubcommands().get(name);
            if (next == null) {
                throw new UnmatchedArgumentException(command, List.of(name));
            }
            command = next;
        }
        command.usage(command.getOut());
    }
}
