package io.dunlin.cli;

import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code overlay-node} command with all its subcommands. */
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
            AgentCommand.class,
            StatsCommand.class,
            FlowsCommand.class,
            TraceCommand.class,
            CaptureCommand.class,
            ExplainCommand.class,
            PingCommand.class,
            NetcheckCommand.class,
            WhoisCommand.class,
            KeysCommand.class,
            InfoCommand.class,
            DemoCommand.class,
            GossipCommand.class,
            IpamCommand.class,
            ServiceCommand.class,
            StackCommand.class,
            TokenCommand.class,
            SecretCommand.class,
            ConfigCommand.class,
            SwarmCommand.class,
            NodeCommand.class,
            VersionCommand.class,
            CompletionCommand.class,
            HelpCommand.class
        })
final class OverlayNodeCommand extends RootCommand {

    /**
     * The commands that need the picocli model of every subcommand, because they generate help or completions from it.
     */
    private static final Set<Class<?>> NEED_ALL = Set.of(HelpCommand.class, CompletionCommand.class);

    /**
     * Builds a picocli {@code CommandLine} that contains only the requested subcommand, where possible. This shortens
     * startup: building the model for all commands takes as long as the rest of a node's startup.
     */
    static CommandLine neededBy(String... arguments) {
        String first = arguments.length == 0 ? "" : arguments[0];
        if (arguments.length == 1 && (first.equals("--version") || first.equals("-V"))) {
            return new CommandLine(new RootCommand());
        }
        for (Class<?> command :
                OverlayNodeCommand.class.getAnnotation(Command.class).subcommands()) {
            if (command.getAnnotation(Command.class).name().equals(first) && !NEED_ALL.contains(command)) {
                // Pass a CommandLine instance, because picocli's addSubcommand skips the command's model transformer
                // when it is given a class.
                return new CommandLine(new RootCommand()).addSubcommand(new CommandLine(command));
            }
        }
        return new CommandLine(new OverlayNodeCommand());
    }
}
