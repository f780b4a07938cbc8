package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Await;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the user-space TCP stack against the Linux kernel's, in a {@link SocketsLab}. Echoes 30 MB, or 1 GB with
 * {@code -Plong}.
 */
@Tag("slow")
class SocketsNamespaceTest {
    private static final long BYTES = LongTests.either(30, 1000) * 1_000_000L;

    @BeforeAll
    static void needSocat() {
        Hosts.assumePossible("socat");
    }

    private static String text(IpAddress address) {
        return address.isIpv4() ? address.toString() : "[" + address + "]";
    }

    /** Connects, retrying until the peer is listening. */
    static Socket dial(SocketFactory factory, IpAddress address, int port) {
        var found = new Socket[1];
        Await.await(() -> {
            try {
                found[0] = factory.createSocket(address.toInetAddress(), port);
                return true;
            } catch (IOException e) {
                return false;
            }
        });
        return found[0];
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "0, true", "1, true"})
    void theJvmDials(int family, boolean isEncrypted) throws Exception {
        try (var lab = new SocketsLab(isEncrypted)) {
            IpAddress address = lab.workload().spec().addresses().get(family);
            String listen = "TCP" + (family == 0 ? "4" : "6") + "-LISTEN:80,reuseaddr";
            Process echo = lab.lab().start("w2", "socat", "-t20", listen, "EXEC:cat");
            try (Socket socket = dial(lab.app().socketFactory(), address, 80)) {
                EchoedBytes.check(socket, BYTES);
            }
            assertThat(echo.waitFor()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "0, true", "1, true"})
    void theJvmListens(int family, boolean isEncrypted) throws Exception {
        try (var lab = new SocketsLab(isEncrypted);
                ServerSocket listening = lab.app().serverSocketFactory().createServerSocket(80)) {
            IpAddress address = lab.app().spec().addresses().get(family);
            Thread.ofVirtual().start(() -> {
                try (Socket accepted = listening.accept()) {
                    accepted.getInputStream().transferTo(accepted.getOutputStream());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            String hashes = "set -e -o pipefail; file=$(mktemp); trap 'rm -f $file' EXIT; head -c " + BYTES
                    + " /dev/urandom >$file; sha256sum <$file; socat -t20 - TCP:" + text(address)
                    + ":80 <$file | sha256sum";
            List<String> both = lab.lab()
                    .run("w2", Duration.ofMinutes(LongTests.either(1, 8)), "bash", "-c", hashes)
                    .orFail()
                    .output()
                    .lines()
                    .toList();
            assertThat(both).hasSize(2);
            assertThat(both.getLast()).isEqualTo(both.getFirst());
        }
    }
}
