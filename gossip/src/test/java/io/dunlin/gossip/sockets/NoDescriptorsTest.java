package io.dunlin.gossip.sockets;

import static io.dunlin.gossip.transport.TransportCounter.STREAMS_NOT_ACCEPTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.transport.internal.Transport.CallResult;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the transport in a JVM of its own that runs out of file descriptors. */
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("slow")
class NoDescriptorsTest {
    private static final int MAX_DESCRIPTORS = 512;

    @Test
    void acceptingPausesAndResumesWhilePacketsKeepArriving(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n " + MAX_DESCRIPTORS + " && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:+IgnoreUnrecognizedVMOptions",
                        "-XX:-UseContainerSupport", // it opens files at any time, which would free a descriptor
                        "-Xmx64m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Scenario.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Scenario {
        private Scenario() {}

        public static void main(String[] arguments) throws Exception {
            try (var stations = new Stations();
                    var client = SocketChannel.open()) {
                Station a = stations.open("127.0.0.1");
                loadClasses(a, stations.open("127.0.0.1"));
                long start = System.nanoTime();

                List<FileInputStream> files = openAllDescriptors();
                client.connect(a.address);
                client.write(ByteBuffer.wrap(Station.frame("patient")));
                a.awaitCount(STREAMS_NOT_ACCEPTED, 2);
                a.send(a.address, "packet");
                Station.Packet packet = a.nextPacket();
                CallResult call = a.call(a.address, "call", true);
                for (FileInputStream file : files) {
                    file.close();
                }

                assertThat(packet.text()).isEqualTo("packet");
                assertThat(((CallResult.Failed) call).why()).startsWith("cannot connect: ");
                assertThat(client.socket().getInputStream().readAllBytes()).isEqualTo(Station.frame("re: patient"));
                assertThat(a.count(STREAMS_NOT_ACCEPTED))
                        .as("one attempt per second")
                        .isLessThanOrEqualTo(1 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start));
            }
        }

        /** Uses each path once, because loading a class from a directory needs a descriptor. */
        private static void loadClasses(Station a, Station other) throws Exception {
            a.send(a.address, "packet");
            a.nextPacket();
            a.call(a.address, "call", true);
            other.close();
            a.call(other.address, "call", true);
            a.awaitNoStreams();
            a.releaseClosedSockets();
        }

        private static List<FileInputStream> openAllDescriptors() {
            var files = new ArrayList<FileInputStream>();
            try {
                while (files.size() < MAX_DESCRIPTORS) {
                    files.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException e) {
                return files;
            }
            throw new AssertionError("the limit on descriptors is not in effect");
        }
    }
}
