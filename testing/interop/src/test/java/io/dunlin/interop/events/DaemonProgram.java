package io.dunlin.interop.events;

import io.dunlin.cli.Main;

/** Runs {@code overlay-node} in a JVM that can inflict {@link Faults} on itself. */
public final class DaemonProgram {
    private DaemonProgram() {}

    public static void main(String[] arguments) {
        new Faults().commands().start();
        Main.main(arguments);
    }
}
