package io.dunlin.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Handles SIGHUP. By convention, this signal makes a daemon reload its configuration, and terminates a program whose
 * terminal has been closed.
 */
final class SighupHandler {
    private static final Path TERMINAL = Path.of("/dev/tty");

    /** The exit code for termination by SIGHUP. By shell convention, it is 128 plus the signal number. */
    private static final int EXIT_CODE = 128 + 1;

    private SighupHandler() {}

    /**
     * Installs a handler that runs {@code reload} on each SIGHUP. If the program has lost its controlling terminal, the
     * handler exits instead, as the default action would.
     *
     * @return false if this JVM does not allow a handler for the signal, as with {@code -Xrs} or on Windows
     */
    static boolean install(Runnable reload) {
        boolean hadTerminal = hasTerminal();
        return Signals.handle("HUP", () -> {
            if (hadTerminal && !hasTerminal()) {
                System.exit(EXIT_CODE);
            }
            reload.run();
        });
    }

    /** Returns whether the process has a controlling terminal, by trying to open {@code /dev/tty} (tty(4)). */
    private static boolean hasTerminal() {
        try (var _ = Files.newInputStream(TERMINAL)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
