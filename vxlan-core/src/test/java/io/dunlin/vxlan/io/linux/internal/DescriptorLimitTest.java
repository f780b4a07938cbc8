package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Opens more sockets than a JVM of its own has file descriptors. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "makes Linux's system calls")
@Tag("slow")
@Timeout(120)
class DescriptorLimitTest {
    @Test
    void aSocketThatOpensOnlyInPartClosesEveryDescriptor(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 512 && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Scenario.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int status = process.waitFor();
            assertThat(status).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Scenario {
        private Scenario() {}

        public static void main(String[] arguments) throws IOException {
            IpAddress host = IpAddress.parse("127.0.0.1");
            // Loading a class may need a descriptor, so a first failure loads those of the second.
            try (var first = LinuxUdpSocket.open(host, 0, 1, true)) {
                int port = first.localAddress().getPort();
                assertThatThrownBy(() -> LinuxUdpSocket.open(host, port)).hasMessageContaining("EADDRINUSE");
            }
            long before = Packets.openDescriptors();
            var opened = new ArrayList<LinuxUdpSocket>();
            Throwable failure = catchThrowable(() -> {
                for (int i = 0; i < 4; i++) { // Each round takes 130 descriptors.
                    opened.addAll(LinuxUdpSocket.openSharing(host, 0, 64, true, 2));
                }
            });
            opened.forEach(LinuxUdpSocket::close);
            assertThat(failure).hasMessageContaining("EMFILE");
            assertThat(Packets.openDescriptors()).isEqualTo(before);
        }
    }
}
