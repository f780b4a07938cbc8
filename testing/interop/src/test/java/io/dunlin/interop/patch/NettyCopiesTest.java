package io.dunlin.interop.patch;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import java.io.File;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class NettyCopiesTest {
    private static final int DNS_HEADER_BYTES = 12;

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void everyCopyOfNettyAvoidsNativeTransportsAndResolvesOverlayNames() throws Exception {
        FutureTask<Set<String>> queries;
        Child probe;
        try (var nameServer = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            queries = new FutureTask<>(() -> denyAllNames(nameServer));
            Thread.ofVirtual().start(queries);
            probe = lab.loopbackHost()
                    .java(
                            NettyProbe.class,
                            classPath("netty/4.1"),
                            classPath("netty/4.2"),
                            "" + nameServer.getLocalPort())
                    .label("NettyProbe")
                    .agent("name=web,network=backend")
                    .start();
            probe.awaitSuccess();
        }

        String own = probe.awaitValue("own address: ");
        assertThat(probe.output().lines().filter(line -> line.matches("\\S+ \\S*channel\\.\\S+: .*")))
                .hasSize(8)
                .allSatisfy(line -> assertThat(line).contains(": false, ", "the Dunlin agent disables"));
        for (String copy : List.of("4.1", "shaded", "4.2")) {
            assertThat(probe.output())
                    .contains(copy + " resolve: web/" + own + "\n")
                    .contains(copy + " resolveAll: [web./" + own + "]\n")
                    .containsPattern(copy + " host name: .*printer.example");
        }
        assertThat(probe.output()).doesNotContain("cannot be patched");
        assertThat(queries.get()).containsExactly("printer");
    }

    private static String classPath(String project) {
        return MavenProject.classPath(project).stream().map(Path::toString).collect(joining(File.pathSeparator));
    }

    /** Answers NXDOMAIN until the socket is closed, and returns the first labels of the names that were asked for. */
    private static Set<String> denyAllNames(DatagramSocket socket) throws IOException {
        Set<String> labels = new HashSet<>();
        byte[] message = new byte[512];
        try {
            while (true) {
                var packet = new DatagramPacket(message, message.length);
                socket.receive(packet);
                labels.add(new String(message, DNS_HEADER_BYTES + 1, message[DNS_HEADER_BYTES], US_ASCII));
                message[2] |= (byte) 0x80; // QR: a response
                message[3] = 3; // RCODE: NXDOMAIN
                socket.send(packet);
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw e;
            }
            return labels;
        }
    }
}
