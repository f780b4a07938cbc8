package io.dunlin.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Unmatched;

/**
 * {@code overlay-node stack}: runs {@code docker stack} against the node. The options are declared only for help and
 * completion. Docker's CLI gets the arguments as they were typed, including options that are not declared here.
 */
@Command(
        name = "stack",
        description = {
            "Manage stacks, which are services defined in Compose files.",
            "Runs Docker's CLI, which must be installed, against the node's Engine API socket, and exits with its exit"
                    + " code. Run these commands on a manager."
        },
        subcommands = {
            StackCommand.Deploy.class,
            StackCommand.Ls.class,
            StackCommand.Services.class,
            StackCommand.Ps.class,
            StackCommand.Rm.class,
            StackCommand.Config.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {"  overlay-node stack deploy -c shop.yml shop", "  overlay-node stack ps shop"})
@SuppressWarnings("UnusedVariable")
final class StackCommand extends CommandGroup {
    abstract static class Subcommand extends DockerCommand {
        @Unmatched
        private List<String> undeclared = new ArrayList<>();

        @Override
        final String feature() {
            return "overlay-node stack";
        }

        @Override
        final List<String> arguments() {
            return DockerArguments.of(
                            spec().root().commandLine().getParseResult().originalArgs())
                    .docker();
        }
    }

    abstract static class FileSubcommand extends Subcommand {
        @Option(
                names = {"-c", "--compose-file"},
                paramLabel = "FILE",
                description = "Read a Compose file, or standard input for -. Repeatable.")
        private List<Path> files = new ArrayList<>();
    }

    abstract static class ListSubcommand extends Subcommand {
        @Option(names = "--format", paramLabel = "TEMPLATE", description = "Format the output with a Go template.")
        private @Nullable String format;
    }

    abstract static class ContentSubcommand extends ListSubcommand {
        @Parameters(paramLabel = "STACK", description = "The stack's name.")
        private String stack = "";

        @Option(
                names = {"-f", "--filter"},
                paramLabel = "KEY=VALUE",
                description = "Filter the output. Repeatable.")
        private List<String> filters = new ArrayList<>();

        @Option(
                names = {"-q", "--quiet"},
                description = "Print only IDs.")
        private boolean isQuiet;
    }

    @Command(
            name = "deploy",
            aliases = "up",
            description = "Create a stack, or update it to match its Compose file.",
            footer = {
                "  overlay-node stack deploy -c shop.yml shop",
                "  overlay-node stack deploy -c shop.yml -c production.yml --prune shop"
            })
    static final class Deploy extends FileSubcommand {
        @Parameters(paramLabel = "STACK", description = "The stack's name.")
        private String stack = "";

        @Option(names = "--prune", description = "Remove the stack's services that are not in the file.")
        private boolean prunes;

        @Option(names = "--with-registry-auth", description = "Send this user's registry logins to the nodes.")
        private boolean sendsLogins;

        @Option(
                names = "--resolve-image",
                paramLabel = "always|changed|never",
                description = "Set when image tags are resolved to digests. Default: always.")
        private @Nullable String resolveImage;
    }

    @Command(name = "ls", aliases = "list", description = "List stacks.", footer = "  overlay-node stack ls")
    static final class Ls extends ListSubcommand {}

    @Command(name = "services", description = "List a stack's services.", footer = "  overlay-node stack services shop")
    static final class Services extends ContentSubcommand {}

    @Command(name = "ps", description = "List a stack's tasks.", footer = "  overlay-node stack ps --no-trunc shop")
    static final class Ps extends ContentSubcommand {
        @Option(names = "--no-trunc", description = "Print IDs and errors in full.")
        private boolean isFull;
    }

    @Command(
            name = "rm",
            aliases = {"remove", "down"},
            description = "Remove stacks with their services, networks, secrets and configs.",
            footer = "  overlay-node stack rm shop")
    static final class Rm extends Subcommand {
        @Parameters(paramLabel = "STACK", arity = "1..*", description = "The names of the stacks.")
        private List<String> stacks = new ArrayList<>();
    }

    @Command(
            name = "config",
            description = "Print Compose files merged, with variables replaced. Requires Docker's CLI 23 or later.",
            footer = "  overlay-node stack config -c shop.yml -c production.yml")
    static final class Config extends FileSubcommand {}
}
