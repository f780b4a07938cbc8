package io.dunlin.agent.patch.bytecode;

/**
 * Reports a problem from inside a class file transformer. A logger is not safe there: it would load and initialize
 * classes while the JVM holds the lock of another class that is being loaded.
 */
public final class Warnings {
    private Warnings() {}

    /** Prints one line to the standard error stream. */
    public static void print(String message) {
        System.err.println("dunlin: warning: " + message);
    }
}
