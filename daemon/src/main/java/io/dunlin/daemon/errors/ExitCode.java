package io.dunlin.daemon.errors;

/** The exit codes of all commands, which each command's help also lists. */
public final class ExitCode {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int BAD_INPUT = 2;

    private ExitCode() {}
}
