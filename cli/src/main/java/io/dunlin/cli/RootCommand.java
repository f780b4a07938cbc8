package io.dunlin.cli;

import io.dunlin.cli.output.Terminal;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The {@code overlay-node} command without its subcommands. Defines the help layout, the version and the options that
 * every command inherits.
 */
@Command(
        name = "overlay-node",
        description = "Run and manage nodes of a user-space overlay network (VXLAN over UDP).",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Success.",
            "1:Runtime failure, reported in one line on standard error.",
            "2:Invalid input or a missing prerequisite, reported in one line on standard error.",
            "128+N:Terminated by signal N."
        },
        abbreviateSynopsis = true,
        descriptionHeading = "%n",
        parameterListHeading = "%nArguments:%n",
        optionListHeading = "%nOptions:%n",
        commandListHeading = "%nCommands:%n",
        footerHeading = "%nExamples:%n",
        footer = {
            "  overlay-node demo                      # run a demo swarm on this machine",
            "  overlay-node run --config node.yaml    # run a node",
            "  overlay-node help COMMAND              # help for a command"
        })
class RootCommand extends CommandGroup {
    /** What an empty command line prints. Its commands have no program name, which may be {@code java -jar} and a file. */
    static final String INTRODUCTION = """
            overlay-node runs and manages the nodes of Dunlin, an overlay network in user space.
            It needs a command. Try the first one:

              demo      Start a swarm of five hosts on this machine, check it, and remove it. Takes about a minute.
              run       Run a node, which waits for "swarm init" or "swarm join".
              --help    List all commands.
            """;

    // Setting "order" makes picocli list this inherited option last in every subcommand's help.
    @Option(names = "--debug", order = 1, scope = ScopeType.INHERIT, description = "Print a stack trace on failure.")
    private boolean debug;

    private Supplier<Terminal> terminal = () -> Terminal.NONE;

    /** Sets how the terminal is detected. Detection is deferred, because most commands do not need it. */
    void terminal(Supplier<Terminal> detector) {
        terminal = detector;
    }

    Terminal terminal() {
        return terminal.get();
    }

    boolean debug() {
        return debug;
    }
}
