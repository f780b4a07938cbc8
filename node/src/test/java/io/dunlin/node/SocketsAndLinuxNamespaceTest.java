package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Await;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests fragmentation and socket closing between an endpoint without a device and the Linux kernel. See
 * {@link SocketsLab} for the topology.
 */
@Tag("slow")
class SocketsAndLinuxNamespaceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final String ECHO = """
            import socket
            s = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
            s.bind(("::", 7))
            s.sendto(b"ready", ("fd00::2", 7))
            while True:
                s.sendto(*s.recvfrom(70000))
            """;

    /** Reads the second connection only after its standard input unblocks, then expects a reset on the first. */
    private static final String SLOW_READER = """
            import socket, sys
            s = socket.create_server(("", 80))
            idle, busy = s.accept()[0], s.accept()[0]
            sys.stdin.readline()
            assert len(busy.makefile("rb").read()) == 500000
            idle.settimeout(30)
            try:
                idle.recv(1)
            except ConnectionResetError:
                sys.exit(0)
            sys.exit(1)
            """;

    @BeforeAll
    static void needPython() {
        Hosts.assumePossible("python3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void linuxReassemblesOurFragmentsAndWeReassembleItsOwn(boolean isEncrypted) throws Exception {
        try (var lab = new SocketsLab(isEncrypted);
                var socket = lab.app().datagramSocket(7)) {
            var _ = lab.lab().start("w2", "python3", "-c", ECHO);
            var _ = socket.receive(TIMEOUT);
            for (IpAddress address : lab.workload().spec().addresses()) {
                for (int size : new int[] {0, 1400, 1500, 8000, address.isIpv4() ? 65_507 : 65_527}) {
                    var data = new byte[size];
                    new Random(size).nextBytes(data);
                    socket.send(data, new InetSocketAddress(address.toInetAddress(), 7));
                    assertThat(Arrays.mismatch(socket.receive(TIMEOUT).toBytes(), data))
                            .as("%d bytes to %s", size, address)
                            .isEqualTo(-1);
                }
            }
        }
    }

    @Test
    void linuxGetsAllDataOfAClosedSocketAndAResetForAnOpenOne() throws Exception {
        try (var lab = new SocketsLab(false)) {
            Process reader = lab.lab().start("w2", "python3", "-c", SLOW_READER);
            IpAddress address = lab.workload().spec().addresses().getFirst();
            var _ = SocketsNamespaceTest.dial(lab.app().socketFactory(), address, 80);
            try (Socket busy = SocketsNamespaceTest.dial(lab.app().socketFactory(), address, 80)) {
                busy.getOutputStream().write(new byte[500_000]);
            }
            reader.getOutputStream().close();
            lab.app().close();
            Await.await(() -> !reader.isAlive());
            assertThat(reader.exitValue()).isZero();
        }
    }
}
