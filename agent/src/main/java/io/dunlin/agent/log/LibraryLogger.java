package io.dunlin.agent.log;

import java.util.logging.Level;

/**
 * Takes the place of the JDK's logger in the libraries of the agent's jar (see agent/pom.xml), and has the methods that they
 * call. The JDK's would initialize its log manager before the application has chosen one in {@code main}.
 */
public final class LibraryLogger {
    private final String name;

    private LibraryLogger(String name) {
        this.name = name;
    }

    public static LibraryLogger getLogger(String name) {
        return new LibraryLogger(name);
    }

    public boolean isLoggable(Level level) {
        return Console.isEnabled(levelOf(level));
    }

    public void log(Level level, String message) {
        Console.log(levelOf(level), name + ": " + message, null);
    }

    public void warning(String message) {
        Console.warn(name + ": " + message);
    }

    public void fine(String message) {
        Console.log(Console.Level.DEBUG, name + ": " + message, null);
    }

    private static Console.Level levelOf(Level level) {
        return level.intValue() >= Level.WARNING.intValue() ? Console.Level.WARN : Console.Level.DEBUG;
    }
}
