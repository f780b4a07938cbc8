package io.dunlin.cli.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.cli.OwnProgram;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A host with one workload and a node in its own process. Both can be stopped and restarted; the host's files and disk
 * persist.
 */
final class Host {
    private final NamespaceLab lab;
    private final Path disk;
    private final String name;
    private final String workload;
    private String address;
    private @Nullable Process node;

    /**
     * Creates the host without starting its node.
     *
     * @param disk the state directory, on a file system of limited size
     * @param number the host number, which determines the host's name and address and the workload's name
     */
    Host(NamespaceLab lab, Path disk, int number) {
        this.lab = lab;
        this.disk = disk;
        this.name = "h" + number;
        this.workload = "w" + number;
        this.address = "192.168.39." + number;
        lab.host(name, address + "/24").namespace(workload);
    }

    String workload() {
        return workload;
    }

    boolean isUp() {
        return node != null;
    }

    void start() {
        if (node != null) {
            return;
        }
        try {
            Path file = Files.writeString(disk.resolveSibling(name + ".yaml"), """
                    node: %s
                    dataPath: {address: %s}
                    gossip: {join: [192.168.39.1, 192.168.39.2, 192.168.39.3], keyFile: %s}
                    control: %s
                    pools: {stateFile: %s}
                    networks:
                      - name: backend
                        encrypted: true
                        services: [{name: web}]
                        endpoints: [{name: %s, namespace: %s, device: eth0, service: web}]
                    """.formatted(
                            name,
                            NamespaceLab.UNDERLAY,
                            keyFile(),
                            disk.resolveSibling(name + ".sock"),
                            disk.resolve("pools"),
                            workload,
                            lab.path(workload)));
            var command = new ArrayList<>(
                    List.of("ip", "netns", "exec", lab.path(name).getFileName().toString()));
            command.addAll(OwnProgram.command("run", "--config", file.toString()));
            node = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the gossip key file that all hosts share, creating it if necessary. */
    private Path keyFile() throws IOException {
        Path file = disk.resolveSibling("gossip.key");
        if (!Files.exists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(
                    file, Base64.getEncoder().encodeToString("k".repeat(32).getBytes(UTF_8)));
        }
        return file;
    }

    /** Stops the node, either gracefully with SIGTERM or abruptly with SIGKILL. */
    void stop(boolean graceful) {
        Process running = node;
        if (running == null) {
            return;
        }
        if (graceful) {
            running.destroy();
        } else {
            running.destroyForcibly();
        }
        running.onExit().join();
        node = null;
    }

    /** Changes the host's address. The node has to detect the change itself. */
    void move(String to) {
        lab.ip(
                name,
                "address",
                "del",
                address + "/24",
                "dev",
                NamespaceLab.UNDERLAY); // first, because this also removes secondary addresses in the subnet
        lab.ip(name, "address", "add", to + "/24", "dev", NamespaceLab.UNDERLAY);
        address = to;
    }

    void setLinkUp(boolean up) {
        lab.ip(name, "link", "set", NamespaceLab.UNDERLAY, up ? "up" : "down");
    }

    /** Replaces the workload's namespace with a new one of the same name. */
    void replaceWorkload() {
        lab.remove(workload);
        lab.namespace(workload);
    }

    void fillDisk() {
        byte[] block = new byte[4096];
        try (var file = Files.newOutputStream(disk.resolve("filler"))) {
            while (true) {
                file.write(block);
            }
        } catch (IOException e) {
            // expected: the disk is full
        }
    }

    void freeDisk() {
        try {
            Files.deleteIfExists(disk.resolve("filler"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the node logs the text within the time limit. */
    boolean awaitLog(String text, Duration limit) throws IOException {
        long end = System.nanoTime() + limit.toNanos();
        while (!Files.readString(log()).contains(text)) {
            if (System.nanoTime() > end) {
                return false;
            }
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        return true;
    }

    private Path log() {
        return disk.resolveSibling(name + ".log");
    }

    /** Returns the last lines of the node's log. */
    String logTail() {
        try {
            List<String> lines = Files.readAllLines(log());
            return "\n" + name + ": "
                    + String.join("\n    ", lines.subList(Math.max(0, lines.size() - 12), lines.size()));
        } catch (IOException e) {
            return "\n" + name + ": " + e;
        }
    }
}
