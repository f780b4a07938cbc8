package io.dunlin.cli;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Handles SIGHUP. By convention, this signal makes a daemon reload its configuration, and terminates a program whose
 * terminal has been closed.
 *
 * <p>The JDK has no supported API for signal handlers, and keeps {@code sun.misc.Signal} in module jdk.unsupported
 * until a replacement exists (JEP 260). That class is called by reflection, because direct use causes a compiler
 * warning that cannot be suppressed.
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
        Runnable action = () -> {
            if (hadTerminal && !hasTerminal()) {
                System.exit(EXIT_CODE);
            }
            reload.run();
        };
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object proxyHandler = Proxy.newProxyInstance(
                    SighupHandler.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        if (method.getDeclaringClass() == Object.class) {
                            return method.invoke(action, arguments);
                        }
                        action.run();
                        return null;
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance("HUP"), proxyHandler);
            return true;
        } catch (ReflectiveOperationException e) {
            return false;
        }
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
