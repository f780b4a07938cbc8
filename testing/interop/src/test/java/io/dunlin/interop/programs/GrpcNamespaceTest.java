package io.dunlin.interop.programs;

import static io.dunlin.interop.lab.UnderlayCapture.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.interop.lab.UnderlayCapture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs gRPC on Netty 4.1 against gRPC on Netty 4.2. Each side is a server and a client, plain and shaded. The side with Netty 4.1 stays on the JDK of the build. */
@Tag("slow")
class GrpcNamespaceTest {
    private static final String MAIN = "com.example.grpc.EchoPeer";

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void grpcUsesTheOverlayAlthoughItPrefersNativeEpoll() throws IOException {
        Host first = lab.namespaceHost("h1");
        Host second = lab.namespaceHost("h2");
        List<Path> netty42 = MavenProject.classPath("programs/grpc");
        List<Path> netty41 = new ArrayList<>(MavenProject.classPath("programs/grpc-netty41"));
        netty41.addFirst(netty42.getFirst());
        if (System.getProperty("os.arch").equals("amd64")) {
            assertEpollLoadsWithoutTheAgent(first, netty41);
            assertEpollLoadsWithoutTheAgent(first, netty42);
        }
        var network = new EncryptedNetwork();
        var capture = UnderlayCapture.betweenHosts(lab, first, Set.of(8011, 8012));

        Child older = first.java(netty41, MAIN, MARKER)
                .on(Jdk.BUILD)
                .agent(network.options("older", first))
                .start();
        Child newer = second.java(netty42, MAIN, MARKER)
                .agent(network.options("newer", second, first))
                .start();
        assertThat(older.awaitValue("listening with Netty ")).startsWith("4.1.");
        assertThat(newer.awaitValue("listening with Netty ")).startsWith("4.2.");

        assertCallsSucceed(newer, "older");
        assertCallsSucceed(older, "newer");
        // Four requests and their responses have more than a megabyte each.
        capture.assertOnlyEncrypted(8_000_000);
    }

    private static void assertEpollLoadsWithoutTheAgent(Host host, List<Path> classPath) {
        Child plain = host.java(classPath, MAIN, MARKER).start();
        assertThat(plain.awaitValue("epoll: ")).isEqualTo("plain true, shaded true");
        plain.kill();
    }

    private static void assertCallsSucceed(Child client, String server) {
        client.send(server);
        assertThat(client.awaitValue("plain: ")).isEqualTo("echoed");
        assertThat(client.awaitValue("shaded: ")).isEqualTo("echoed");
    }
}
