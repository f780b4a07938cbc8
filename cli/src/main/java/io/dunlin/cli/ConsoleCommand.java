package io.dunlin.cli;

import io.dunlin.common.log.PrintableText;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base class of all commands. It gives them their picocli model and their output streams. */
abstract class ConsoleCommand {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    final CommandSpec spec() {
        return spec;
    }

    final CommandLine commandLine() {
        return spec.commandLine();
    }

    final PrintWriter out() {
        return commandLine().getOut();
    }

    final PrintWriter err() {
        return commandLine().getErr();
    }

    /** Prints a line on standard output, with its control characters escaped. */
    final void printLine(String line) {
        out().println(PrintableText.of(line));
    }

    /** Prints a progress message or a warning on standard error. */
    final void printNotice(String line) {
        err().println(PrintableText.of(line));
    }
}
