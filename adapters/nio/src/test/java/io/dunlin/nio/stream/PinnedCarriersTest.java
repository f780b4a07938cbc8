package io.dunlin.nio.stream;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.nio.stream.TwoWorkloads.Pair;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.shortages.Carriers;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Before Java 24, a virtual thread that blocks inside a monitor keeps its carrier. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PinnedCarriersTest {
    private TwoWorkloads workloads;

    @BeforeEach
    void start() throws IOException {
        workloads = new TwoWorkloads();
    }

    @AfterEach
    void stop() throws IOException {
        workloads.close();
    }

    @Test
    void aReaderWithoutACarrierDoesNotBlockThoseThatHaveOne() throws Exception {
        ServerSocket listener = workloads.webEndpoint.serverSocketFactory().createServerSocket(80);
        var clients = new ArrayList<Socket>();
        var reads = new ArrayList<Future<Integer>>();
        for (int i = 0; i <= Carriers.COUNT; i++) {
            clients.add(workloads.appEndpoint.socketFactory().createSocket(TwoWorkloads.WEB, 80));
            Callable<Integer> read = listener.accept().getInputStream()::read;
            reads.add(i == 0 ? Carriers.startWaiting(read) : Carriers.startWaitingInMonitor(read));
        }
        for (Socket client : clients) {
            client.getOutputStream().write(7);
        }
        for (Future<Integer> read : reads) {
            assertThat(read.get(20, SECONDS)).isEqualTo(7);
        }
    }

    @Test
    void aBlockedChannelReleasesItsCarrier() throws Exception {
        for (int i = 0; i < Carriers.COUNT; i++) {
            Pair pair = workloads.connect(TwoWorkloads.WEB);
            var _ = Carriers.startWaiting(() -> pair.server().read(ByteBuffer.allocate(1)));
            var _ = Carriers.startWaiting(workloads.listen(TwoWorkloads.WEB)::accept);
        }
        assertThatAVirtualThreadRuns();
    }

    @Test
    void aBlockedDatagramSocketReleasesItsCarrier() throws Exception {
        for (int i = 0; i < Carriers.COUNT; i++) {
            DatagramSocket socket = workloads
                    .own(workloads.web.openDatagramChannel())
                    .bind(new InetSocketAddress(TwoWorkloads.WEB, 0))
                    .socket();
            var _ = Carriers.startWaiting(() -> {
                var packet = new DatagramPacket(new byte[1], 1);
                socket.receive(packet);
                return packet;
            });
        }
        assertThatAVirtualThreadRuns();
    }

    /** The JDK replaces a carrier in {@code Object.wait} unless its pool is limited, as it is in the tests on 21. */
    @Test
    void waitingForAPeerReleasesTheCarrier() throws Exception {
        var waits = new ArrayList<Future<?>>();
        try (var node = OverlayNode.start(
                NodeConfig.named("host2").dataPath("127.0.161.2").join())) {
            for (int i = 0; i < Carriers.COUNT; i++) {
                waits.add(Carriers.startWaiting(() -> node.peers().await("absent", Duration.ofMinutes(1))));
            }
            assertThatAVirtualThreadRuns();
        } finally {
            waits.forEach(wait -> wait.cancel(true));
        }
    }

    private static void assertThatAVirtualThreadRuns() throws Exception {
        var task = new FutureTask<>(() -> true);
        Thread.startVirtualThread(task);
        assertThat(task.get(20, SECONDS)).isTrue();
    }
}
