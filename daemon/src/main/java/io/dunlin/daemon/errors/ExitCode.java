package io.dunlin.daemon.errors;

/** The process exit codes shared by all commands. They are also listed in each command's help. */
public final class ExitCode {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int BAD_INPUT = 2;

    private ExitCode() {}
}
