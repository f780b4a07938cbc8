package io.dunlin.compatibility.upgrade;

import static io.dunlin.testkit.Await.await;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.dunlin.cluster.manager.Backup;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A host with its own network, processes, host name and {@code /run}, on which different versions of
 * {@code overlay-node} run one after the other. All its processes, including tasks, end when the lab is closed.
 */
final class SwarmHost {
    /** A start can take over a minute, because the build runs the fleets of the interoperation tests at the same time. */
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final NamespaceLab lab;
    private final Path directory;
    private final String name;
    private final String address;
    private final ProcessHandle init;
    private List<Path> version = List.of();

    SwarmHost(NamespaceLab lab, Path parent, int number) throws IOException {
        this.lab = lab;
        this.name = "h" + number;
        this.address = "192.168.39." + number;
        this.directory = Files.createDirectory(parent.resolve(name));
        lab.host(name, address + "/24");
        Process unshare = lab.start(
                name,
                "unshare",
                "--mount",
                "--pid",
                "--uts",
                "--fork",
                "--kill-child",
                "--mount-proc",
                "bash",
                "-c",
                "hostname " + name
                        + " && mkdir -p /etc/netns && mount -t tmpfs tmpfs /etc/netns && mount -t tmpfs tmpfs /run"
                        + " && echo up && while :; do sleep 1000; done");
        String answer = unshare.inputReader().readLine();
        if (!"up".equals(answer)) {
            throw new AssertionError("cannot set up host " + name + ": " + answer);
        }
        this.init = unshare.children().findFirst().orElseThrow();
    }

    String name() {
        return name;
    }

    String address() {
        return address;
    }

    /** Starts the node from a class path, and waits for its control socket. */
    void start(List<Path> classPath) throws IOException {
        version = classPath;
        Files.deleteIfExists(socket());
        var command = new ArrayList<>(List.of("sh", "-c", "echo $$ >pid; exec \"$@\" >>log 2>&1", "sh"));
        command.addAll(program(
                "run", "--name", name, "--state", directory.resolve("state").toString()));
        var _ = lab.start(name, inside(command).toArray(String[]::new));
        await(TIMEOUT, this::log, () -> Files.exists(socket()));
    }

    /** Sends a signal to the node, and waits until it has exited. */
    void stop(String signal) {
        run("sh", "-c", "kill -" + signal + " $(cat pid)").orFail();
        run("sh", "-c", "while kill -0 $(cat pid); do sleep 0.1; done");
    }

    /** Runs {@code overlay-node} of the installed version, and returns its output. */
    String overlayNode(String arguments) {
        return Program.run(TIMEOUT, inside(program(arguments.split(" "))))
                .orFail()
                .output()
                .strip();
    }

    Program.Result run(String... command) {
        return Program.run(TIMEOUT, inside(List.of(command)));
    }

    /** Returns the cluster state of this host's manager. A backup is the one complete form that every version exports. */
    ClusterState state() {
        Path file = directory.resolve("backup");
        try (var node = ControlClient.connect(socket())) {
            Files.deleteIfExists(file);
            node.sendJson(JsonNodeFactory.instance
                    .objectNode()
                    .put("ask", "swarm-backup")
                    .put("file", file.toString()));
            return Backup.read(file).state();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String log() {
        return "\n--- " + name + "\n" + run("tail", "-n", "30", "log").output();
    }

    private Path socket() {
        return ControlPath.of(name, Map.of("XDG_RUNTIME_DIR", directory.toString()));
    }

    private List<String> program(String... arguments) {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Xmx160m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData", // The hosts share /tmp, but not their process IDs.
                "-cp",
                version.stream().map(path -> path.toAbsolutePath().toString()).collect(joining(File.pathSeparator)),
                "io.dunlin.cli.Main"));
        command.addAll(List.of(arguments));
        return command;
    }

    private List<String> inside(List<String> command) {
        var all = new ArrayList<>(List.of(
                "nsenter",
                "--target",
                String.valueOf(init.pid()),
                "--net",
                "--mount",
                "--pid",
                "--uts",
                "env",
                "--chdir=" + directory,
                "XDG_RUNTIME_DIR=" + directory));
        all.addAll(command);
        return all;
    }
}
