package io.dunlin.cli;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A host with one workload namespace that runs {@code overlay-node run} without a configuration file. Its state
 * directory survives restarts of the node.
 */
final class Machine {
    private final NamespaceLab lab;
    private final Path disk;
    private final String name;
    private @Nullable Process node;

    /**
     * Creates the host without starting its node.
     *
     * @param number the host number, which determines the host's name and address and the workload's name
     */
    Machine(NamespaceLab lab, Path directory, int number) throws IOException {
        this.lab = lab;
        this.name = "h" + number;
        // Programs run as nobody, and use the test's files.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        this.disk = Files.createDirectory(directory.resolve(name));
        lab.host(name, address(number) + "/24").namespace(workload());
    }

    static String address(int number) {
        return "192.168.39." + number;
    }

    String name() {
        return name;
    }

    String workload() {
        return "w" + name;
    }

    /** Starts the node with further options of {@code run}, and waits until its control socket accepts requests. */
    void start(String... options) {
        start(Map.of(), options);
    }

    /** Starts the node with further environment variables. It never inherits a proxy from the test's environment. */
    void start(Map<String, String> environment, String... options) {
        launch(environment, options);
        Await.await(
                this::logTail,
                () -> succeeds("stats", "--control", socket().toString())
                        || logText().contains("waits: no node runs here yet"));
    }

    /** Starts the node's process without waiting for it. */
    void launch(Map<String, String> environment, String... options) {
        var command = new ArrayList<>(
                List.of("ip", "netns", "exec", lab.path(name).getFileName().toString()));
        command.addAll(OwnProgram.command(
                "run", "--name", name, "--state", disk.resolve("state").toString()));
        command.addAll(List.of(options));
        var process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log().toFile());
        process.environment().keySet().removeAll(List.of("HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy"));
        process.environment().putAll(environment);
        process.environment().put("XDG_RUNTIME_DIR", disk.toString());
        try {
            node = process.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the node with SIGKILL, as in a power failure. */
    void kill() {
        Process running = node;
        if (running != null) {
            running.destroyForcibly().onExit().join();
            node = null;
        }
    }

    /** Stops the node with SIGTERM. */
    void stop() {
        Process running = node;
        if (running != null) {
            running.destroy();
            running.onExit().completeOnTimeout(running, 60, TimeUnit.SECONDS).join();
            kill();
        }
    }

    /** Kills the programs that have outlived this host's node, and deletes their namespaces. */
    void killTasks() {
        String[] tasks = disk.resolve("state/tasks").toFile().list();
        for (String task : tasks == null ? new String[0] : tasks) {
            // The shell that records a program's status leads its session.
            String script = "pgrep -f \"$0/status\" | xargs -r -n 1 pkill -KILL -s; ip netns del \"dunlin-$1\"";
            Program.run(NamespaceLab.SHORT, List.of("sh", "-c", script, disk + "/state/tasks/" + task, task));
        }
    }

    Path socket() {
        return disk.resolve("dunlin").resolve(name + ".sock");
    }

    static boolean succeeds(String... arguments) {
        var silent = new PrintWriter(new StringWriter());
        return Main.run(silent, silent, arguments) == 0;
    }

    /** Runs an overlay-node command against this host's node and returns its standard output. */
    String command(String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        int end = all.contains("--") ? all.indexOf("--") : all.size();
        all.addAll(end, List.of("--control", socket().toString()));
        var out = new StringWriter();
        var err = new StringWriter();
        int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
        if (code != 0) {
            throw new AssertionError(
                    name + ": " + List.of(arguments) + " exited with " + code + ": " + err + logTail());
        }
        return out.toString();
    }

    private Path log() {
        return disk.resolve("log");
    }

    String logText() {
        try {
            return Files.readString(log());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the last lines of the node's log. */
    String logTail() {
        List<String> lines = logText().lines().toList();
        return "\n" + name + ": " + String.join("\n    ", lines.subList(Math.max(0, lines.size() - 12), lines.size()));
    }
}
