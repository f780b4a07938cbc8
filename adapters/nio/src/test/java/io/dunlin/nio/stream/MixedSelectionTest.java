package io.dunlin.nio.stream;

import static io.dunlin.nio.stream.TwoWorkloads.HOST;
import static io.dunlin.nio.stream.TwoWorkloads.WEB;
import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.nio.stream.TwoWorkloads.Pair;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks one selector with overlay channels, channels that chose the host, and the JDK's own channels. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class MixedSelectionTest {
    private final TwoWorkloads workloads = new TwoWorkloads();

    MixedSelectionTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        workloads.close();
    }

    private Selector selector() throws IOException {
        return workloads.own(workloads.app.openSelector());
    }

    private Pipe pipe() throws IOException {
        Pipe pipe = workloads.app.openPipe();
        workloads.own(pipe.sink());
        workloads.own(pipe.source()).configureBlocking(false);
        return pipe;
    }

    @Test
    void everyKindOfChannelWakesABlockedSelectionAndStaysReadyUntilItIsRead() throws Exception {
        Selector selector = selector();
        Pair overlay = workloads.connect(WEB);
        Pair host = workloads.connect(HOST);
        Pipe pipe = pipe();
        var sources = List.of(overlay.client(), host.client(), pipe.source());
        var sinks = List.of(overlay.server(), host.server(), pipe.sink());
        for (var source : sources) {
            source.configureBlocking(false).register(selector, OP_READ);
        }
        for (int i = 0; i < sources.size(); i++) {
            var selecting = Background.<Integer>start(selector::select).blocked();
            sinks.get(i).write(ByteBuffer.allocate(1));
            assertThat(selecting.result().get()).isOne();
            assertThat(selector.selectedKeys()).containsExactly(sources.get(i).keyFor(selector));
            selector.selectedKeys().clear();
            assertThat(selector.selectNow(_ -> {})).isOne();
            sources.get(i).read(ByteBuffer.allocate(1));
            assertThat(selector.selectNow()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "127.0.161.9"})
    void aKeyFollowsItsChannelToTheChosenNetworkDuringASelection(String address) throws Exception {
        Selector selector = selector();
        SocketChannel client = workloads.own(workloads.app.openSocketChannel());
        SelectionKey key = client.configureBlocking(false).register(selector, OP_CONNECT | OP_WRITE);
        var selecting = Background.<Integer>start(selector::select).blocked();
        client.connect(
                workloads.listen(IpAddress.parse(address).toInetAddress()).getLocalAddress());
        assertThat(selecting.result().get()).isOne();
        assertThat(client.finishConnect()).isTrue();
        selector.selectedKeys().clear();
        assertThat(selector.select()).isOne();
        assertThat(key.readyOps()).isEqualTo(OP_WRITE);
    }

    @Test
    void aChannelCanBlockAsSoonAsItsKeyIsCancelledAndRegisterAgainAfterASelection() throws IOException {
        Selector selector = selector();
        for (var channel :
                List.of(workloads.connect(WEB).client(), workloads.connect(HOST).client(), pipe().sink())) {
            channel.configureBlocking(false).register(selector, OP_WRITE).cancel();
            channel.configureBlocking(true).configureBlocking(false);
            assertThatThrownBy(() -> channel.register(selector, OP_WRITE)).isInstanceOf(CancelledKeyException.class);
            assertThat(selector.selectNow()).isZero();
            assertThat(channel.isRegistered()).isFalse();
            SelectionKey key = channel.register(selector, OP_WRITE);
            assertThat(selector.selectNow(_ -> {})).isOne();
            key.interestOps(0);
        }
    }

    @Test
    void aJdkChannelThatIsClosedDuringSelectionsReleasesItsDescriptor() throws Exception {
        Selector selector = selector();
        var selecting = Background.start(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                selector.selectNow();
            }
            return true;
        });
        try {
            for (int i = 0; i < 300; i++) {
                Pipe pipe = workloads.app.openPipe();
                try (Pipe.SourceChannel source = pipe.source()) {
                    pipe.sink().configureBlocking(false).register(selector, 0);
                    pipe.sink().close();
                    // The stream ends only when the sink's descriptor has been released.
                    assertThat(source.read(ByteBuffer.allocate(1))).isEqualTo(-1);
                }
            }
        } finally {
            selecting.thread().interrupt();
        }
        selecting.result().get();
    }

    @Test
    void closingAListenerWithABlockedAcceptFreesItsHostPortAtOnce() throws IOException {
        ServerSocketChannel listener = workloads.listen(HOST);
        var address = listener.getLocalAddress();
        var accepting = Background.start(listener::accept).blocked();
        listener.close();
        workloads.own(ServerSocketChannel.open()).bind(address);
        assertThatThrownBy(accepting.result()::get).hasCauseInstanceOf(ClosedChannelException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "127.0.161.9"})
    void noWakeupIsLostBetweenTwoSelectingThreads(String address) throws Exception {
        Pair pair = workloads.connect(WEB);
        Pair idle = workloads.connect(IpAddress.parse(address).toInetAddress());
        var echoing = Background.start(() -> bounce(pair.server(), idle.server()));
        pair.client().write(ByteBuffer.allocate(1));
        assertThat(bounce(pair.client(), idle.client())).as("empty selections").isZero();
        assertThat(echoing.result().get()).as("empty selections").isZero();
    }

    /** Returns each byte to its sender, and counts the selections that found nothing. */
    private int bounce(SocketChannel channel, SocketChannel idle) throws IOException {
        Selector selector = selector();
        channel.configureBlocking(false).register(selector, OP_READ);
        idle.configureBlocking(false).register(selector, OP_READ);
        ByteBuffer one = ByteBuffer.allocate(1);
        int empty = 0;
        for (int i = 0; i < 2000; i++) {
            empty += selector.select(_ -> {}) == 0 ? 1 : 0;
            channel.read(one.clear());
            channel.write(one.flip());
        }
        return empty;
    }
}
