package io.dunlin.node.edge.mesh;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpListener;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what the client of a portable port gets after the port and its stack have closed. Only a test moves the loop's clock. */
@Timeout(60)
class ClosedPortDeliveryTest {
    private static final IpAddress BACKEND = IpAddress.parse("192.0.2.2");

    /** More bytes than a stalled kernel socket still accepts when its delayed ACKs arrive. */
    private static final int HELD = 1 << 18;

    private final MemoryDevice ingressDevice = new MemoryDevice("ingress", 1450);
    private final MemoryDevice backendDevice = new MemoryDevice("backend", 1450);
    private final SocketStack ingress = stack(ingressDevice, IpAddress.parse("192.0.2.1"));
    private final SocketStack backend = stack(backendDevice, BACKEND);
    private final PacketBatch batch = new PacketBatch(64, 65_535);
    private final AtomicLong now = new AtomicLong();
    private final Socket client = new Socket();
    private HostSockets sockets;
    private HostPort port;
    private TcpConnection served;
    private int sent;

    private static SocketStack stack(MemoryDevice device, IpAddress address) {
        return new SocketStack("test", device, List.of(address), _ -> List.of(), System::nanoTime, new Random(1));
    }

    @BeforeEach
    void connect() throws IOException {
        sockets = HostSockets.start("test", HostSockets.NamespaceRunner.CURRENT, now::get, new ErrorLog("test"));
        TcpListener listener = Objects.requireNonNull(backend.withTcp(tcp -> tcp.listen(null, 80, 1, () -> {})));
        port = HostPort.tcp(
                sockets,
                new IngressEndpoint(ingress, List.of()),
                PublishedPort.parse("127.0.0.1::80").getFirst());
        port.setTargets(List.of(new Target(BACKEND, 80)));
        var _ = sockets.call(() -> {
            port.open();
            return true;
        });
        client.setReceiveBufferSize(1 << 14);
        client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port.number()));
        var accepted = new ArrayList<TcpConnection>();
        await(() -> {
            var _ = exchangePackets();
            backend.withTcp(_ -> Optional.ofNullable(listener.accept())).ifPresent(accepted::add);
            return !accepted.isEmpty();
        });
        served = accepted.getFirst();
    }

    @AfterEach
    void tearDown() throws IOException {
        client.close();
        sockets.close();
        ingress.close();
        backend.close();
        batch.close();
    }

    private boolean exchangePackets() {
        batch.clear();
        backendDevice.send(batch, 0, ingressDevice.receive(batch));
        batch.clear();
        ingressDevice.send(batch, 0, backendDevice.receive(batch));
        return true;
    }

    private TcpConnection relayed() {
        return ingress.withTcp(tcp -> tcp.connections().iterator().next());
    }

    /** Sends until the kernel takes no more, so that the relay itself holds the rest. */
    private void respond() throws IOException {
        TcpConnection relayed = relayed();
        var part = new byte[1 << 13];
        do {
            sent += backend.withTcp(_ -> served.write(part, 0, part.length));
            while (backend.withTcp(_ -> served.unacknowledgedBytes() > 0)) {
                assertThat(Thread.interrupted()).as("timed out").isFalse();
                var _ = exchangePackets();
            }
            var _ = sockets.call(() -> {
                sockets.handlers().forEach(EventLoop.Handler::ready);
                return true;
            });
        } while (ingress.withTcp(_ -> relayed.available() < HELD));
    }

    private void endResponse() {
        TcpConnection relayed = relayed();
        var _ = backend.withTcp(_ -> {
            served.end();
            return true;
        });
        await(() -> exchangePackets() && ingress.withTcp(_ -> relayed.isEnded()));
    }

    private void closePort() throws IOException {
        ingress.close();
        var _ = sockets.call(() -> {
            port.close();
            return true;
        });
    }

    /** Lets time pass in steps of a second, and returns whether the relay still exists. */
    private boolean survives(Duration time) {
        try {
            for (int i = 0; i < time.toSeconds(); i++) {
                now.addAndGet(Duration.ofSeconds(1).toNanos());
                var _ = sockets.call(() -> true);
                var _ = sockets.call(() -> true); // The timers run between the two.
            }
            return sockets.call(() -> !sockets.handlers().isEmpty());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aCompleteResponseArrivesAfterAPauseOfTwoMinutesWhileTheClientSends() throws IOException {
        respond();
        endResponse();
        closePort();
        client.getOutputStream().write(1);

        assertThat(survives(Duration.ofMinutes(2))).isTrue();

        assertThat(client.getInputStream().readAllBytes()).hasSize(sent);
        await(() -> ingress.budget().used() == 0);
    }

    @Test
    void aResponseWithoutItsEndIsReset() throws IOException {
        respond();
        closePort();

        assertThatThrownBy(client.getInputStream()::readAllBytes).isInstanceOf(SocketException.class);
        await(() -> ingress.budget().used() == 0);
    }

    @Test
    void aClientThatNeverReadsIsResetAndItsMemoryReleased() throws IOException {
        respond();
        endResponse();
        closePort();

        assertThat(survives(Duration.ofMinutes(6))).isFalse();

        assertThat(ingress.budget().used()).isZero();
        assertThatThrownBy(client.getInputStream()::readAllBytes).isInstanceOf(SocketException.class);
    }
}
