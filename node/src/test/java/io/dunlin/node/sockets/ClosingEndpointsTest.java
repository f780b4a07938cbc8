package io.dunlin.node.sockets;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.RemoteSpec;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that closing an endpoint, a network or a node delivers the data written to closed sockets, and resets all
 * other connections.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init") // Each test begins with start().
@Tag("slow")
class ClosingEndpointsTest {
    private static final NetworkSpec BACKEND =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");

    /** A duration far beyond the test timeout, so that any test that waits for it fails. */
    private static final Duration FOREVER = Duration.ofHours(1);

    /** More than the peer's first window and less than the send buffer, so that a write returns while most of it is still unsent. */
    private static final int BYTES = 500_000;

    private final byte[] data = new byte[BYTES];

    private OverlayNode near;
    private OverlayNode far;
    private OverlayNetwork network;
    private Endpoint client;
    private Endpoint server;
    private ServerSocket listener;

    private void start(Duration drainTimeout) throws IOException {
        new Random(1).nextBytes(data);
        near = node("near", "127.0.102.1", drainTimeout);
        far = node("far", "127.0.102.2", Duration.ZERO);
        network = near.network(BACKEND);
        network.remote(RemoteSpec.named("server").address("10.0.0.100").vtep("127.0.102.2"));
        server = far.network(BACKEND)
                .attach(EndpointSpec.named("server").address("10.0.0.100").sockets());
        listener = server.serverSocketFactory().createServerSocket(80);
        client = attach(2);
    }

    private static OverlayNode node(String name, String address, Duration drainTimeout) throws IOException {
        return OverlayNode.start(
                NodeConfig.named(name).dataPath(address).underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE),
                NodeOptions.DEFAULT.drainTimeout(drainTimeout));
    }

    private Endpoint attach(int number) throws IOException {
        String address = "10.0.0." + number;
        far.networks()
                .getFirst()
                .remote(RemoteSpec.named("client" + number).address(address).vtep("127.0.102.1"));
        return network.attach(
                EndpointSpec.named("client" + number).address(address).sockets());
    }

    @AfterEach
    void stop() throws IOException {
        far.close(); // This resets whatever a failed test has left for the other node to drain.
        near.close();
    }

    private Socket connect(Endpoint from) throws IOException {
        return from.socketFactory().createSocket("server", 80);
    }

    private Socket writeAndClose(Endpoint from) throws IOException {
        try (Socket socket = connect(from)) {
            socket.getOutputStream().write(data);
        }
        return listener.accept();
    }

    /** Starts a close on another thread, and returns once it waits with a timeout or has finished. */
    private static Future<?> startClosing(AutoCloseable closed) {
        var task = new FutureTask<>(() -> {
            closed.close();
            return true;
        });
        Thread thread = Thread.ofPlatform().daemon().start(task);
        await(() -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    private void assertComplete(Socket peer) throws IOException {
        assertThat(Arrays.mismatch(peer.getInputStream().readAllBytes(), data)).isEqualTo(-1);
    }

    private static void assertReset(Socket peer) {
        assertThatThrownBy(() -> peer.getInputStream().transferTo(OutputStream.nullOutputStream()))
                .isInstanceOf(SocketException.class)
                .hasMessage("Connection reset");
    }

    @ParameterizedTest
    @ValueSource(strings = {"endpoint", "network", "node"})
    void closedSocketsAreDrainedAndOpenOnesAreReset(String scope) throws Exception {
        start(FOREVER);
        Socket open = connect(client);
        Socket peerOfOpen = listener.accept();
        Socket peer = writeAndClose(client);

        Future<?> closing = startClosing(scope.equals("endpoint") ? client : scope.equals("network") ? network : near);

        assertThat(network.endpoints()).as("the node's lock is free meanwhile").contains(client);
        assertComplete(peer);
        closing.get();
        assertReset(peerOfOpen);
        assertThatThrownBy(() -> open.getOutputStream().write(1)).hasMessage("Socket closed");
    }

    @Test
    void anInterruptDoesNotCutTheDrainShort() throws Exception {
        start(FOREVER);
        Socket peer = writeAndClose(client);
        Future<?> closing = startClosing(() -> {
            Thread.currentThread().interrupt();
            client.close();
            assertThat(Thread.interrupted()).isTrue();
        });
        assertComplete(peer);
        closing.get();
    }

    @Test
    void aPeerOnTheSameNodeKeepsReadingWhileTheNodeDrains() throws Exception {
        start(FOREVER);
        ServerSocket neighbor = attach(3).serverSocketFactory().createServerSocket(80);
        try (Socket socket = client.socketFactory().createSocket("client3", 80)) {
            socket.getOutputStream().write(data);
        }
        Socket peer = neighbor.accept();
        Future<?> closing = startClosing(near);
        assertThat(peer.getInputStream().readNBytes(1000)).isEqualTo(Arrays.copyOf(data, 1000));
        peer.close();
        closing.get();
    }

    @Test
    void aWatcherThatHoldsTheNodesLockCanCloseAnEndpoint() throws Exception {
        start(FOREVER);
        Socket peer = writeAndClose(client);
        var isFirst = new AtomicBoolean(true);
        var _ = network.services().watch((_, _) -> {
            try {
                if (isFirst.getAndSet(false)) {
                    client.close();
                }
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        Future<?> closing = startClosing(() -> network.service(ServiceSpec.named("web")));
        assertComplete(peer);
        closing.get();
        assertThat(network.endpoints()).isEmpty();
    }

    @Test
    void allEndpointsShareOneTimeoutAfterWhichStalledPeersAreReset() throws Exception {
        Duration timeout = Duration.ofSeconds(1);
        int endpoints = 20;
        start(timeout);
        var peers = new ArrayList<Socket>();
        for (int i = 0; i < endpoints; i++) {
            peers.add(writeAndClose(attach(10 + i)));
        }
        long start = System.nanoTime();
        assertThatThrownBy(near::close)
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("of 20 connection(s)", "the drain timeout of 1 s has expired");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(timeout, timeout.multipliedBy(endpoints / 2));
        peers.forEach(ClosingEndpointsTest::assertReset);
    }

    @Test
    void everyPeerOfManyConnectionsIsReset() throws Exception {
        start(FOREVER);
        var sockets = new ArrayList<Socket>();
        var peers = new ArrayList<Socket>();
        for (int i = 0; i < 200; i++) {
            sockets.add(connect(client));
            peers.add(listener.accept());
        }
        near.close();
        peers.forEach(ClosingEndpointsTest::assertReset);
        for (Socket socket : sockets) {
            socket.close(); // Until here, this keeps the garbage collector from closing it gracefully.
        }
    }

    @Test
    void aFinThatNobodyAcknowledgesDoesNotCostTheWholeTimeout() throws Exception {
        start(FOREVER);
        Socket socket = connect(client);
        far.networks().getFirst().remotes().getFirst().close();
        socket.close();
        near.close();
        assertThat(near.networks()).isEmpty();
    }

    @Test
    void aDatagramSentJustBeforeTheCloseArrives() throws Exception {
        start(FOREVER);
        try (var receiver = server.datagramSocket(53)) {
            client.datagramSocket(0).send(new byte[8000], new InetSocketAddress("10.0.0.100", 53));
            near.close();
            assertThat(receiver.receive(FOREVER).toBytes()).hasSize(8000);
        }
    }

    @Test
    void aLingeringCloseReturnsWhenThePeerHasEverything() throws Exception {
        start(Duration.ZERO);
        Socket socket = connect(client);
        socket.setSoLinger(true, 3600);
        socket.getOutputStream().write(data);
        Future<?> closing = startClosing(() -> {
            socket.close();
            near.close();
        });
        assertComplete(listener.accept());
        closing.get();
    }

    @Test
    void aLingeringCloseGivesUpWaitingButKeepsSending() throws Exception {
        start(Duration.ZERO);
        long start = System.nanoTime();
        try (Socket socket = connect(client)) {
            socket.setSoLinger(true, 1);
            socket.getOutputStream().write(data);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
        assertComplete(listener.accept());
    }
}
