package io.dunlin.compatibility.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.ClassPath;
import io.dunlin.testkit.NamespaceLab;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tunnel in the README of vxlan-core against the kernel's VXLAN device, whose offloads are on. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TunnelReadmeNamespaceTest {
    static final String PROGRAM = "Firewall.java";

    private final Page page = Page.read("vxlan-core/README.md");

    @TempDir
    private Path directory;

    @Test
    void tcpPassesInBothDirectionsExceptToTheClosedPort() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("socat");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        var data = new byte[8 << 20];
        new Random(1).nextBytes(data);
        Path sent = Files.write(directory.resolve("sent"), data);
        try (var lab = new NamespaceLab(1500).host("tunnel", "192.0.2.1/24").host("kernel", "192.0.2.2/24")) {
            startTunnel(lab);
            lab.run("kernel", "sh", "-ec", page.blocks("sh").getFirst().code()).orFail();

            assertThat(upload(lab, sent, "kernel", "tunnel", "10.0.0.2", 80)).hasSameBinaryContentAs(sent);
            assertThat(upload(lab, sent, "tunnel", "kernel", "10.0.0.9", 23)).hasSameBinaryContentAs(sent);
            // Without the stage, the connection would be refused.
            assertThat(lab.run("kernel", "socat", "-u", "/dev/null", "TCP:10.0.0.2:23,connect-timeout=2")
                            .output())
                    .contains("timed out");
        }
    }

    private void startTunnel(NamespaceLab lab) throws IOException {
        Page.Block program = page.blocks("java").stream()
                .filter(block -> block.label().equals(PROGRAM))
                .findFirst()
                .orElseThrow();
        Process tunnel = lab.start(
                "tunnel",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                ClassPath.all().stream().map(Path::toString).collect(joining(File.pathSeparator)),
                Files.writeString(directory.resolve(PROGRAM), program.code()).toString());
        assertThat(tunnel.inputReader().lines().anyMatch("forwarding"::equals)).isTrue();
    }

    /** Returns the file that has arrived. */
    private Path upload(NamespaceLab lab, Path file, String from, String to, String address, int port) {
        Path received = directory.resolve(to);
        Process server = lab.start(to, "socat", "-u", "TCP-LISTEN:" + port, "CREATE:" + received);
        lab.run(from, "socat", "-u", "OPEN:" + file, "TCP:" + address + ":" + port + ",retry=100,interval=0.1")
                .orFail();
        assertThat(server.onExit().join().exitValue()).isZero();
        return received;
    }
}
