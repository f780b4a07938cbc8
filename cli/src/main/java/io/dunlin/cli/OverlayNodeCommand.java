package io.dunlin.cli;

import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code overlay-node} with all its commands. */
@Command(
        subcommands = {
            RunCommand.class,
            StatusCommand.class,
            ReloadCommand.class,
            NetworkCommand.class,
            EndpointCommand.class,
            ExecCommand.class,
            ForwardCommand.class,
            ConnectCommand.class,
            ProxyCommand.class,
            StatsCommand.class,
            TraceCommand.class,
            KeysCommand.class,
            InfoCommand.class,
            DemoCommand.class,
            GossipCommand.class,
            IpamCommand.class,
            ServiceCommand.class,
            SecretCommand.class,
            SwarmCommand.class,
            NodeCommand.class,
            CompletionCommand.class,
            HelpCommand.class
        })
final class OverlayNodeCommand extends RootCommand {

    /** These commands describe the others. */
    private static final Set<Class<?>> NEED_ALL = Set.of(HelpCommand.class, CompletionCommand.class);

    /** Returns as much of the program as the arguments need. To model all commands takes picocli as long as the rest of a node's start. */
    static CommandLine neededBy(String... arguments) {
        String first = arguments.length == 0 ? "" : arguments[0];
        for (Class<?> command :
                OverlayNodeCommand.class.getAnnotation(Command.class).subcommands()) {
            if (command.getAnnotation(Command.class).name().equals(first) && !NEED_ALL.contains(command)) {
                // Given a class, addSubcommand would not run its model transformer.
                return new CommandLine(new RootCommand()).addSubcommand(new CommandLine(command));
            }
        }
        return new CommandLine(new OverlayNodeCommand());
    }
}
