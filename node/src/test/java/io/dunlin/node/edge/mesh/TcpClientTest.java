package io.dunlin.node.edge.mesh;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.host.ClientSocket;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.host.ListeningSocket;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.node.edge.shares.SharedResources;
import io.dunlin.tcp.BufferBudget;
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
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which backend connections are replaced. The clock stands still unless a test moves it. */
class TcpClientTest {
    private static final IpAddress INGRESS = IpAddress.parse("192.0.2.1");
    private static final IpAddress BACKEND = IpAddress.parse("192.0.2.2");
    private static final InetSocketAddress CLIENT =
            new InetSocketAddress(IpAddress.parse("203.0.113.10").toInetAddress(), 4000);
    private static final int OPEN_PORT = 80;
    private static final int CLOSED_PORT = 81;

    private final MemoryDevice ingressDevice = new MemoryDevice("ingress", 1450);
    private final MemoryDevice backendDevice = new MemoryDevice("backend", 1450);
    private final SocketStack ingress = host(ingressDevice, INGRESS);
    private final SocketStack backend = host(backendDevice, BACKEND);
    private final PacketBatch batch = new PacketBatch(64, 65_535);
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger checks = new AtomicInteger();
    private volatile boolean needsSourceNat;
    private HostSockets sockets;
    private SocketChannel client;

    private static SocketStack host(MemoryDevice device, IpAddress address) {
        return new SocketStack("test", device, List.of(address), _ -> List.of(), () -> 0, new Random(1));
    }

    @BeforeEach
    void setUp() throws IOException {
        sockets = HostSockets.start("test", HostSockets.NamespaceRunner.CURRENT, now::get, new ErrorLog("test"));
        client = SocketChannel.open();
    }

    @AfterEach
    void tearDown() throws IOException {
        client.close();
        sockets.close();
        ingress.close();
        backend.close();
        batch.close();
    }

    /** Sends a request whose first backend connection goes to the closed port, and whose retry goes to the given one. */
    private void request(int retryPort) throws IOException {
        var endpoint = new IngressEndpoint(
                ingress,
                List.of(),
                (_, _) -> {
                    checks.incrementAndGet();
                    return needsSourceNat;
                },
                new PortLimits(Limits.unreported(), SharedResources.alone("backend", BufferBudget.ofHeap())));
        TaskLane lane = sockets.laneOf(endpoint.limits().shares);
        var listening = new AtomicReference<ListeningSocket>();
        var handler = new EventLoop.Handler() {
            @Override
            public void ready() {
                try (ListeningSocket listener = Objects.requireNonNull(listening.get())) {
                    ClientSocket accepted = Objects.requireNonNull(listener.accept());
                    TcpConnection first = endpoint.connectAs(CLIENT, new Target(BACKEND, CLOSED_PORT))
                            .orElseThrow();
                    new TcpClient(
                                    new RelayContext(sockets, lane, ingress),
                                    accepted,
                                    new byte[0],
                                    first,
                                    _ -> isClosed.set(true))
                            .followHandshake(
                                    endpoint, IpAddress.of(CLIENT.getAddress()), new Target(BACKEND, retryPort));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public void end() {}
        };
        int port = sockets.call(() -> {
            ListeningSocket listener =
                    sockets.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1, lane, handler);
            listening.set(listener);
            return listener.port();
        });
        client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        client.write(ByteBuffer.wrap("hello".getBytes(UTF_8)));
    }

    /** Delivers the waiting packets in both directions, and returns true. */
    private boolean exchangePackets() {
        batch.clear();
        backendDevice.send(batch, 0, ingressDevice.receive(batch));
        batch.clear();
        ingressDevice.send(batch, 0, backendDevice.receive(batch));
        return true;
    }

    @Test
    void aRefusedConnectionIsRetriedWithTheClientsData() throws IOException {
        TcpListener listener = backend.withTcp(tcp -> Objects.requireNonNull(tcp.listen(null, OPEN_PORT, 1, () -> {})));
        request(OPEN_PORT);

        var accepted = new ArrayList<TcpConnection>();
        await(() -> exchangePackets()
                && backend.withTcp(_ -> {
                    Optional.ofNullable(Objects.requireNonNull(listener).accept())
                            .ifPresent(accepted::add);
                    return isClosed.get()
                            || !accepted.isEmpty() && accepted.getFirst().available() >= 5;
                }));
        assertThat(isClosed).isFalse();
        byte[] received = new byte[16];
        int length = backend.withTcp(_ -> accepted.getFirst().read(received, 0, received.length));
        assertThat(new String(received, 0, length, UTF_8)).isEqualTo("hello");
        assertThat(sources()).containsExactly(IpAddress.of(CLIENT.getAddress()));
    }

    private List<IpAddress> sources() {
        return ingress.withTcp(tcp ->
                tcp.connections().stream().map(TcpConnection::localAddress).toList());
    }

    /** Lets ten seconds pass on the event loop, and returns true. */
    private boolean advance() {
        now.addAndGet(Duration.ofSeconds(10).toNanos());
        sockets.execute(() -> {});
        return true;
    }

    @Test
    void aSilentBackendSeesAnotherAddressOnlyIfItCannotAnswerTheClients() throws IOException {
        request(OPEN_PORT);
        await(() -> advance() && checks.get() >= 6);
        assertThat(sources()).containsExactly(IpAddress.of(CLIENT.getAddress()));

        needsSourceNat = true;
        await(() -> advance() && sources().equals(List.of(INGRESS)));
    }

    @Test
    void aSecondRefusalResetsTheClient() throws IOException {
        request(CLOSED_PORT);

        await(() -> exchangePackets() && isClosed.get());
        assertThatThrownBy(() -> client.read(ByteBuffer.allocate(1))).isInstanceOf(SocketException.class);
    }
}
