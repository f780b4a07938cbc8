package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launcher class on an unsupported Java version, and which classes a node loads at startup. */
class LaunchTest {
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "looks for a JDK in /usr/lib/jvm")
    void anOldJavaGetsAOneLineErrorWithTheRequiredVersion() throws IOException, InterruptedException {
        var old = oldJava();
        assumeThat(old).as("no Java older than 25 in /usr/lib/jvm to try with").isPresent();
        var process = new ProcessBuilder(
                        old.get().toString(), "-cp", "target/classes", "io.dunlin.cli.Launch", "--version")
                .redirectErrorStream(true)
                .start();

        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.exitValue()).isEqualTo(2);
        assertThat(said.lines()).hasSize(1);
        assertThat(said)
                .startsWith("overlay-node needs Java 25 or newer, but this is Java ")
                .contains("tools/fetch-jdk");
    }

    /** A node starts quickly because it loads few classes, and none of the gossip command's libraries. */
    @Test
    void aNodeStartsWithoutNetty(@TempDir Path directory) throws IOException, InterruptedException {
        Path file = Files.writeString(
                directory.resolve("node.yaml"), "node: host1\ndataPath: {address: 203.0.113.1}\nnetworks: []\n");
        var process = run("--check", "--config", file.toString());

        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(said).isZero();
        assertThat(said).contains("io.dunlin.cli.RunCommand", "the configuration of node host1 is valid");
        assertThat(said).doesNotContain("io.dunlin.gossip.sockets.");
    }

    /** A running node without gossip does not load the gossip transport either. */
    @Test
    void aNodeWithoutGossipRunsWithoutNetty(@TempDir Path directory) throws IOException, InterruptedException {
        Path file = Files.writeString(
                directory.resolve("node.yaml"), """
                node: host1
                dataPath: {address: 127.0.0.1, port: %d, mtu: 1500, socket: portable}
                control: %s
                networks: []
                """.formatted(freePort(), directory.resolve("host1.sock")));
        var process = run("--config", file.toString());
        try {
            var said = new ArrayList<String>();
            try (var output = process.inputReader()) {
                String line = output.readLine();
                while (line != null && !line.contains("node host1 is ready")) {
                    said.add(line);
                    line = output.readLine();
                }
                assertThat(line).as(() -> String.join("\n", said)).isNotNull();
            }
            assertThat(said).anyMatch(line -> line.contains("io.dunlin.node.state.peers.GossipedPeers"));
            assertThat(said).noneMatch(line -> line.contains("io.dunlin.gossip.sockets."));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Starts {@code overlay-node run} in a JVM that logs the classes it loads. */
    private static Process run(String... arguments) throws IOException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-verbose:class",
                "-cp",
                System.getProperty("java.class.path"),
                "io.dunlin.cli.Main",
                "run"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static int freePort() throws IOException {
        try (var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static java.util.Optional<Path> oldJava() throws IOException {
        Path all = Path.of("/usr/lib/jvm");
        if (!Files.isDirectory(all)) {
            return java.util.Optional.empty();
        }
        try (Stream<Path> found = Files.list(all)) {
            return found.filter(home -> home.getFileName().toString().matches(".*\\b(11|17|21)\\b.*"))
                    .map(home -> home.resolve("bin/java"))
                    .filter(Files::isExecutable)
                    .findFirst();
        }
    }
}
