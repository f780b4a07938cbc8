package io.dunlin.node.sockets;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the cases that {@link SocketsDifferentialTest} cannot run on loopback or on a single thread. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class BlockingSocketsTest {
    private static final int MORE_THAN_THE_BUFFERS = 8_000_000;
    private static final Duration SOON = Duration.ofSeconds(30);

    private OverlayNode node;
    private OverlayNetwork network;
    private Endpoint client;
    private Endpoint server;
    private ServerSocket listener;

    @BeforeEach
    void start() throws IOException {
        node = OverlayNode.start(NodeConfig.named("host1")
                .dataPath("127.0.103.1")
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE));
        network = node.network(NetworkSpec.named("backend").subnet("10.0.0.0/24"));
        client = network.attach(EndpointSpec.named("client").address("10.0.0.2").sockets());
        server = network.attach(EndpointSpec.named("server").address("10.0.0.3").sockets());
        listener = server.serverSocketFactory().createServerSocket(80, 2);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private Socket connect() throws IOException {
        return client.socketFactory().createSocket("server", 80);
    }

    /** Starts a write on another thread, and returns once it blocks. */
    private static Future<?> startWriting(Socket socket, byte[] data) throws IOException {
        OutputStream out = socket.getOutputStream();
        var task = new FutureTask<>(() -> {
            out.write(data);
            return true;
        });
        Thread thread = Thread.ofPlatform().daemon().start(task);
        await(() -> task.isDone() || thread.getState() == Thread.State.WAITING);
        return task;
    }

    @Test
    void shutdownOutputFailsABlockedWrite() throws Exception {
        Socket socket = connect();
        Future<?> writing = startWriting(socket, new byte[MORE_THAN_THE_BUFFERS]);
        socket.shutdownOutput();
        assertThatThrownBy(writing::get).hasRootCauseMessage("Broken pipe");
        listener.accept().close();
    }

    @Test
    void concurrentWritesDoNotInterleave() throws Exception {
        Socket socket = connect();
        var ones = new byte[MORE_THAN_THE_BUFFERS];
        Arrays.fill(ones, (byte) 1);
        var _ = startWriting(socket, ones);
        var _ = startWriting(socket, new byte[MORE_THAN_THE_BUFFERS]);
        Socket peer = listener.accept();
        for (int i = 0; i < 2; i++) {
            byte[] block = peer.getInputStream().readNBytes(MORE_THAN_THE_BUFFERS);
            assertThat(Arrays.mismatch(block, block[0] == 1 ? ones : new byte[MORE_THAN_THE_BUFFERS]))
                    .isEqualTo(-1);
        }
    }

    @Test
    void aResponsePrecedesTheResetForAnUnreadRequest() throws Exception {
        for (int i = 0; i < 50; i++) {
            try (Socket socket = connect()) {
                socket.getOutputStream().write(new byte[2]);
                try (Socket peer = listener.accept()) {
                    assertThat(peer.getInputStream().read()).isZero();
                    peer.getOutputStream().write(42);
                }
                assertThat(socket.getInputStream().readAllBytes()).containsExactly(42);
            }
        }
    }

    @Test
    void aResponseAndItsEndPrecedeTheResetForARequestThatCrossesThem() throws Exception {
        for (int i = 0; i < 100; i++) {
            try (Socket socket = connect()) {
                try (Socket peer = listener.accept()) {
                    socket.getOutputStream().write(1);
                    peer.getOutputStream().write(42);
                }
                assertThat(socket.getInputStream().readAllBytes()).containsExactly(42);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1", "0.0.0.0"})
    void anEndpointReachesItselfOverLoopback(String address) throws Exception {
        var data = new byte[MORE_THAN_THE_BUFFERS];
        new Random(1).nextBytes(data);
        var _ = startWriting(
                server.socketFactory().createSocket(IpAddress.parse(address).toInetAddress(), 80), data);
        Socket peer = listener.accept();
        assertThat(peer.getInetAddress().isLoopbackAddress()).isTrue();
        assertThat(Arrays.mismatch(peer.getInputStream().readNBytes(data.length), data))
                .isEqualTo(-1);
    }

    @Test
    void aListenerOnLoopbackIsHiddenFromTheNetwork() throws Exception {
        try (ServerSocket _ =
                server.serverSocketFactory().createServerSocket(81, 1, InetAddress.getLoopbackAddress())) {
            server.socketFactory().createSocket("localhost", 81).close();
            assertThatThrownBy(() -> client.socketFactory().createSocket("server", 81))
                    .isInstanceOf(ConnectException.class);
        }
    }

    @Tag("slow")
    @Test
    void addressesWithoutARouteOrAnOwnerFailWithoutATimeout() {
        assertThatThrownBy(() -> client.socketFactory().createSocket("10.1.0.3", 80))
                .isInstanceOf(NoRouteToHostException.class)
                .hasMessage("Network is unreachable");
        assertThatThrownBy(() -> client.socketFactory().createSocket("10.0.0.99", 80))
                .isInstanceOf(NoRouteToHostException.class)
                .hasMessage("No route to host");
    }

    @Test
    void anEphemeralPortThatIsBoundInAdvanceNeverCollidesWithAConnection() throws Exception {
        // Among this many sockets, ports that are chosen blindly collide with a probability of more than 99 %.
        var bound = new ArrayList<Socket>();
        for (int i = 0; i < 500; i++) {
            Socket socket = server.socketFactory().createSocket();
            socket.bind(null);
            bound.add(socket);
            var _ = server.socketFactory().createSocket(InetAddress.getLoopbackAddress(), 80);
            var _ = listener.accept();
        }
        for (Socket socket : bound) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), 80));
            var _ = listener.accept();
        }
    }

    @Test
    void theBacklogHoldsOneMoreThanWasAskedFor() throws Exception {
        for (int i = 0; i < 3; i++) {
            var _ = connect();
        }
        try (Socket late = client.socketFactory().createSocket()) {
            assertThatThrownBy(() -> late.connect(new InetSocketAddress("10.0.0.3", 80), 50))
                    .isInstanceOf(SocketTimeoutException.class);
            assertThatThrownBy(() -> late.connect(new InetSocketAddress("10.0.0.3", 80), 50))
                    .hasMessageMatching("Socket (is )?closed");
        }
    }

    @Test
    void anEndpointRefusesConnectionsBeforeItsSocketsAreUsed() throws Exception {
        network.attach(EndpointSpec.named("idle").sockets());
        assertThatThrownBy(() -> client.socketFactory().createSocket("idle", 80))
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void thePacketsOfAnEndpointWhoseSocketsAreUnusedCanStillBeRead() throws Exception {
        Endpoint raw =
                network.attach(EndpointSpec.named("raw").address("10.0.0.9").sockets());
        var packets = raw.packets();
        client.datagramSocket(0).send(new byte[3], new InetSocketAddress("10.0.0.9", 7));
        assertThat(packets.read(ByteBuffer.allocate(1500), SOON)).isEqualTo(20 + 8 + 3);
    }

    @Tag("slow")
    @Test
    void theKeepAliveOptionsDetectAPeerThatIsGone() throws Exception {
        Socket socket = connect();
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 1)
                .setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1)
                .setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, 1);
        server.packets().takeBack(); // The server's TCP stack receives no further packets.
        socket.setKeepAlive(true);
        assertThatThrownBy(() -> socket.getInputStream().read()).hasMessage("Connection timed out");
    }

    @Test
    void aBurstOfLargeDatagramsWaitsForTheSendQueueInsteadOfLosingFragments() throws Exception {
        int receivers = 100;
        try (var sender = client.datagramSocket(0)) {
            var ports = new ArrayList<OverlayDatagramSocket>();
            for (int i = 0; i < receivers; i++) {
                ports.add(server.datagramSocket(0));
            }
            var data = new byte[65_507];
            for (var port : ports) {
                sender.send(data, new InetSocketAddress("10.0.0.3", port.localPort()));
            }
            for (var port : ports) {
                assertThat(port.receive(SOON).data().remaining()).isEqualTo(data.length);
            }
        }
    }

    @Test
    void aRefusedDatagramFailsTheNextSend() throws Exception {
        try (var socket = client.datagramSocket(0)) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9));
            socket.send(new byte[1]);
            assertThatThrownBy(() -> socket.send(new byte[1])).isInstanceOf(PortUnreachableException.class);
        }
    }
}
