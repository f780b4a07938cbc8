package io.dunlin.cli.output;

import java.io.Console;

/** The kind of device that a command prints to. */
public enum Terminal {
    /** A file or a pipe. Output keeps the form that scripts parse. */
    NONE,
    /** A terminal that cannot move its cursor. */
    DUMB,
    /** A terminal that understands ANSI escape sequences. */
    ANSI;

    /** Returns the kind of this process's terminal. Both standard input and standard output must be attached to it. */
    @SuppressWarnings("SystemConsoleNull") // The JDK returns null if there is no terminal.
    public static Terminal detect() {
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            return NONE;
        }
        String type = System.getenv("TERM");
        return type == null || type.isEmpty() || type.equals("dumb") ? DUMB : ANSI;
    }
}
