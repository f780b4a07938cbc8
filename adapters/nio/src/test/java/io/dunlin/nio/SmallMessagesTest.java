package io.dunlin.nio;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.RemoteSpec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Exchanges small messages between two nodes with two workers each, so that the callers run the data path. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class SmallMessagesTest {
    private static final InetSocketAddress SERVER = new InetSocketAddress(EndpointPair.SECOND, 7);
    private static final int MESSAGES = 1000;

    private OverlayNode near;
    private OverlayNode far;
    private Endpoint client;
    private ServerSocket listener;

    enum Api {
        SOCKET,
        CHANNEL,
        SELECTOR
    }

    @BeforeEach
    void start() throws IOException {
        near = startNode("near", "127.0.179.1");
        far = startNode("far", "127.0.179.2");
        client = attach(near, "10.0.0.2", "10.0.0.3", "127.0.179.2");
        listener = attach(far, "10.0.0.3", "10.0.0.2", "127.0.179.1")
                .serverSocketFactory()
                .createServerSocket(SERVER.getPort());
    }

    private static OverlayNode startNode(String name, String address) throws IOException {
        return OverlayNode.start(
                NodeConfig.named(name).dataPath(address).underlayMtu(1500).workers(2));
    }

    private static Endpoint attach(OverlayNode node, String own, String remote, String remoteNode) throws IOException {
        OverlayNetwork network = node.network(NetworkSpec.named("lab").vni(4096).subnet("10.0.0.0/24"));
        var _ = network.remote(RemoteSpec.named("peer").address(remote).vtep(remoteNode));
        return network.attach(EndpointSpec.named("app").address(own).sockets());
    }

    @AfterEach
    void stop() throws IOException {
        near.close();
        far.close();
    }

    private static <T> Future<T> inBackground(Callable<T> call) {
        var task = new FutureTask<>(call);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    private Future<Long> echo() {
        return inBackground(() -> {
            try (Socket accepted = listener.accept()) {
                return accepted.getInputStream().transferTo(accepted.getOutputStream());
            }
        });
    }

    private boolean exchange(Api api) throws IOException {
        if (api == Api.SOCKET) {
            try (Socket socket = client.socketFactory().createSocket(SERVER.getAddress(), SERVER.getPort())) {
                for (int i = 0; i < MESSAGES; i++) {
                    socket.getOutputStream().write(i);
                    assertThat(socket.getInputStream().read()).isEqualTo(i & 0xff);
                }
            }
            return true;
        }
        var provider = OverlaySelectorProvider.of(client.socketHost());
        try (SocketChannel channel = provider.openSocketChannel();
                Selector selector = provider.openSelector()) {
            channel.connect(SERVER);
            if (api == Api.SELECTOR) {
                channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            }
            var message = ByteBuffer.allocate(1);
            for (int i = 0; i < MESSAGES; i++) {
                channel.write(message.clear().put((byte) i).flip());
                if (api == Api.SELECTOR) {
                    assertThat(selector.select(_ -> {})).isOne();
                }
                assertThat(channel.read(message.clear())).isOne();
                assertThat(message.get(0)).isEqualTo((byte) i);
            }
        }
        return true;
    }

    @ParameterizedTest
    @EnumSource
    void theCallerSendsAndReceivesItsOwnPackets(Api api) throws Exception {
        Thread caller = Thread.currentThread();
        Set<Boolean> areFromUnderlay = ConcurrentHashMap.newKeySet();
        near.trace(Integer.MAX_VALUE, line -> {
            if (Thread.currentThread().equals(caller)) {
                areFromUnderlay.add(line.contains("underlay"));
            }
        });
        Future<Long> echoed = echo();

        exchange(api);

        assertThat(echoed.get()).isEqualTo(MESSAGES);
        assertThat(areFromUnderlay).containsExactlyInAnyOrder(true, false);
    }

    @Test
    void anInterruptClosesAChannelThatWrapsTheStreamOfAReceivingThread() throws Exception {
        try (Socket socket = client.socketFactory().createSocket(SERVER.getAddress(), SERVER.getPort())) {
            var read = new FutureTask<>(
                    () -> Channels.newChannel(socket.getInputStream()).read(ByteBuffer.allocate(1)));
            Thread reader = Thread.ofPlatform().daemon().start(read);
            await(() -> Arrays.stream(reader.getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().equals("await")));

            reader.interrupt();

            assertThatThrownBy(read::get).hasCauseInstanceOf(ClosedByInterruptException.class);
        }
    }

    @Test
    void threadsThatCompeteForTheDataPathLoseNoWakeup() throws Exception {
        var echoes = new ArrayList<Future<Long>>();
        var clients = new ArrayList<Future<Boolean>>();
        for (Api api : Api.values()) {
            echoes.add(echo());
            clients.add(inBackground(() -> exchange(api)));
        }

        for (int i = 0; i < clients.size(); i++) {
            assertThat(clients.get(i).get()).isTrue();
            assertThat(echoes.get(i).get()).isEqualTo(MESSAGES);
        }
        assertThat(near.stats().errors()).isEmpty();
        assertThat(far.stats().errors()).isEmpty();
    }
}
