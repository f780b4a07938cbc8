package io.dunlin.interop.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/** Runs each line of a program's input as a command, and prints the result after the command and an arrow. */
final class Commands {
    private final Map<String, Callable<Object>> commands = new HashMap<>();

    Commands add(String name, Callable<Object> command) {
        commands.put(name, command);
        return this;
    }

    /** Starts the thread that reads the commands, and keeps the JVM alive. */
    void start() {
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        Thread.ofPlatform().start(() -> input.lines().forEach(line -> System.out.println(line + " -> " + run(line))));
    }

    private Object run(String line) {
        try {
            return Objects.requireNonNull(commands.get(line), line).call();
        } catch (Exception e) {
            return e;
        }
    }
}
