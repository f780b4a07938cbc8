package io.dunlin.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** {@code overlay-node} without its commands: help, version, and what every command inherits. */
@Command(
        name = "overlay-node",
        description = "Runs and inspects nodes of an overlay network that lives in user space (VXLAN over UDP).",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all went well",
            "1:a failure while running: one line on standard error",
            "2:bad input, or something is missing: one line on standard error says what to do",
            "128+N:ended by signal N"
        },
        optionListHeading = "%nOptions:%n",
        commandListHeading = "%nCommands:%n",
        footerHeading = "%nExamples:%n",
        footer = {
            "  overlay-node demo                        see it work, on this machine",
            "  overlay-node run --config node.yaml      run a node",
            "  overlay-node help COMMAND                more about a command"
        })
class RootCommand extends CommandGroup {
    // Last in the help, wherever picocli would inherit it to.
    @Option(names = "--debug", order = 1, scope = ScopeType.INHERIT, description = "Print stack traces of failures.")
    private boolean debug;

    boolean debug() {
        return debug;
    }
}
