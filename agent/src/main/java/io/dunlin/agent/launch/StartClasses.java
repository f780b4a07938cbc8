package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Loads and verifies the classes that a start needs, ahead of the threads that run them (docs/adr/0072). No class is
 * initialized, so an entry that is missing or obsolete only costs time. {@code AgentStartTest} records the list.
 */
final class StartClasses {
    private static final String LIST = "start-classes.txt";

    private StartClasses() {}

    static void preload() {
        ClassLoader loader = StartClasses.class.getClassLoader();
        try (InputStream in = Objects.requireNonNull(loader.getResourceAsStream(LIST), LIST)) {
            String list = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            list.lines().filter(line -> !line.startsWith("#")).forEach(name -> link(name, loader));
        } catch (IOException | UncheckedIOException | OutOfMemoryError e) {
            // The start does not depend on this thread, and reports such a failure itself if it is affected.
            Console.log(Console.Level.DEBUG, "cannot preload the agent's classes", e);
        }
    }

    private static void link(String name, ClassLoader loader) {
        try {
            var _ = Class.forName(name, false, loader).getFields(); // Reflection makes the JVM verify the class.
        } catch (ClassNotFoundException | LinkageError _) {
            // The class has been removed, or needs a newer JDK than this one. A thread that uses it gets the same
            // error.
        }
    }
}
