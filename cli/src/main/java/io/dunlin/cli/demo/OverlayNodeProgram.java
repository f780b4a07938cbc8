package io.dunlin.cli.demo;

import java.io.PrintWriter;

/** Runs {@code overlay-node} commands inside this JVM. */
@FunctionalInterface
public interface OverlayNodeProgram {
    /**
     * Runs one command to completion.
     *
     * @return the exit code
     */
    int run(PrintWriter out, PrintWriter err, String... arguments);
}
