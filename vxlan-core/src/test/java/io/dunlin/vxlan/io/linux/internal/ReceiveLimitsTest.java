package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "makes Linux's system calls")
class ReceiveLimitsTest {
    private static final int DATAGRAMS_OF_100_MB = 70_000;

    private final ReceiveLimits limits = new ReceiveLimits();
    private LinuxUdpSocket socket;

    @BeforeEach
    void open() throws IOException {
        socket = LinuxUdpSocket.open(IpAddress.parse("127.0.0.1"), 0);
    }

    @AfterEach
    void close() {
        socket.close();
    }

    @Test
    void aSmallBufferIsReportedOnceItHasOverflowed() throws IOException {
        assertThat(SocketCalls.setsockopt(
                        new CallState(), socket.descriptor(), SocketCalls.SOL_SOCKET, SocketCalls.SO_RCVBUF, 8192))
                .isZero();
        assertThat(socket.bottlenecks()).isEmpty();

        try (var sender = new DatagramSocket()) {
            // Loopback normally delivers within the call. The bound allows for a kernel that defers the work.
            for (int i = 0; i < 100_000 && socket.bottlenecks().isEmpty(); i++) {
                sender.send(new DatagramPacket(new byte[1400], 1400, socket.localAddress()));
            }
        }

        assertThat(socket.bottlenecks()).singleElement().asString().contains("only 8192 bytes", "net.core.rmem_max");
    }

    @Test
    void onlyMuchBulkTrafficThatIsMostlyUncoalescedIsReported() {
        assertThat(after(10 * DATAGRAMS_OF_100_MB, 200, 0)).as("small messages").isEmpty();
        assertThat(after(DATAGRAMS_OF_100_MB / 2, 1450, 0)).as("little traffic").isEmpty();

        assertThat(after(DATAGRAMS_OF_100_MB / 2, 1450, 0))
                .singleElement()
                .asString()
                .contains("rx-udp-gro-forwarding");
        assertThat(limits.describe(socket.descriptor(), false))
                .as("offloads are off")
                .isEmpty();

        assertThat(after(1000, 58_000, 1450)).as("a third is coalesced").isEmpty();
    }

    private List<String> after(int messages, int bytes, int segmentSize) {
        for (int i = 0; i < messages; i++) {
            limits.count(bytes, segmentSize);
        }
        return limits.describe(socket.descriptor(), true);
    }
}
