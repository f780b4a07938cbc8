package io.dunlin.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** Gives tests in other packages access to the overlay-node command line. */
public final class Program {
    private Program() {}

    /**
     * The result of a command.
     *
     * @param exitCode the exit code that a shell would see
     */
    public record Outcome(int exitCode, String out, String err) {}

    public static CommandLine commands() {
        return new CommandLine(new OverlayNodeCommand());
    }

    public static Outcome run(String... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        int exitCode = Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
        return new Outcome(exitCode, out.toString(), err.toString());
    }
}
