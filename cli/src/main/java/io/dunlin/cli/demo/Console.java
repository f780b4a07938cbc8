package io.dunlin.cli.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;

/**
 * Runs {@code overlay-node} commands against the demo hosts, and echoes each command line as a user would type it. The
 * commands run in this JVM, because JVM startup would take longer than the commands themselves. {@link #run} is
 * thread-safe; printing is confined to one thread.
 *
 * @param nodes provides the control socket of each host's node
 */
record Console(OverlayNodeProgram program, HostNodes nodes, DemoReport report) {
    /** Prints a command and runs it. */
    void type(String host, String command) throws IOException {
        show(host, command);
        var _ = run(host, command);
    }

    void show(String host, String command) {
        report.command(host, "overlay-node " + command);
    }

    /**
     * Runs a command without printing it, and returns its standard output.
     *
     * @param command the arguments of {@code overlay-node}, separated by spaces; no argument may contain a space
     * @throws IOException if the command fails; the message includes its standard error
     */
    String run(String host, String command) throws IOException {
        String whole = command + " --control " + nodes.control(host);
        var out = new StringWriter();
        var err = new StringWriter();
        int code = program.run(new PrintWriter(out, true), new PrintWriter(err, true), whole.split(" "));
        if (code != 0) {
            throw new IOException("overlay-node " + command + " on " + host + ": "
                    + err.toString().strip());
        }
        return out.toString();
    }
}
