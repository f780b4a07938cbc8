package io.dunlin.nio.stream;

import static io.dunlin.nio.stream.TwoWorkloads.APP;
import static io.dunlin.nio.stream.TwoWorkloads.HOST;
import static io.dunlin.nio.stream.TwoWorkloads.WEB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.nio.OverlayAsynchronousChannelProvider;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.nio.routing.PendingRoute;
import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.routing.SharedAddress;
import io.dunlin.nio.routing.SharedAddress.Choice;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.ConnectionPendingException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.nio.channels.spi.SelectorProvider;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test decides each route itself, and sends it only to loopback or to the overlay. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PendingConnectTest implements HostFirewall, SharedAddress {
    private static final InetSocketAddress SERVICE = new InetSocketAddress("192.0.2.5", 80);

    private final TwoWorkloads workloads = new TwoWorkloads();
    private final BlockingQueue<PendingRoute> asked = new LinkedBlockingQueue<>();
    private final Routing routing = Routing.shared(SelectorProvider.provider(), this);
    private final SelectorProvider provider = OverlaySelectorProvider.routedBy(routing);
    private volatile boolean hasStarted;

    PendingConnectTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        workloads.close();
    }

    @Override
    public Optional<SharedAddress> sharedAddress() {
        return Optional.of(this);
    }

    @Override
    public InetAddress address() {
        return APP;
    }

    @Override
    public Optional<SocketStack> sockets() {
        return hasStarted ? Optional.of(SocketStack.of(workloads.appEndpoint.socketHost())) : Optional.empty();
    }

    @Override
    public Supervisor supervisor() {
        return SocketStack.of(workloads.appEndpoint.socketHost()).supervisor();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void prepareListener() {
        hasStarted = true;
    }

    @Override
    public void choose(InetSocketAddress destination, PendingRoute route) {
        asked.add(route);
    }

    @Override
    public boolean isInternal(int port, InetSocketAddress client) {
        return false;
    }

    @Override
    public void onHostConnection(int port, InetSocketAddress client, Object connection) {}

    private ServerSocketChannel decide(boolean isOverlay) throws Exception {
        ServerSocketChannel listener = workloads.listen(isOverlay ? WEB : HOST);
        hasStarted = isOverlay;
        asked.take()
                .decide(new Choice(
                        isOverlay,
                        new InetSocketAddress(
                                isOverlay ? WEB : HOST, listener.socket().getLocalPort())));
        return listener;
    }

    private SocketChannel pending() throws IOException {
        SocketChannel channel = workloads.own(provider.openSocketChannel());
        channel.configureBlocking(false);
        assertThat(channel.connect(SERVICE)).isFalse();
        return channel;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNonBlockingChannelIsSelectedOnlyOnceItCanFinish(boolean isOverlay) throws Exception {
        Selector selector = workloads.own(provider.openSelector());
        SocketChannel channel = pending().setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.register(selector, SelectionKey.OP_CONNECT);
        assertThat(selector.selectNow()).isZero();
        assertThat(channel.finishConnect()).isFalse();
        assertThat(channel.isConnectionPending()).isTrue();
        assertThat(channel.getRemoteAddress()).isEqualTo(SERVICE);
        assertThatThrownBy(() -> channel.connect(SERVICE)).isInstanceOf(ConnectionPendingException.class);

        ServerSocketChannel listener = decide(isOverlay);

        assertThat(selector.select()).isOne();
        assertThat(channel.finishConnect()).isTrue();
        assertThat(channel.getRemoteAddress()).isEqualTo(SERVICE);
        assertThat(channel.getOption(StandardSocketOptions.TCP_NODELAY)).isTrue();
        channel.write(ByteBuffer.allocate(1));
        assertThat(workloads.own(listener.accept()).read(ByteBuffer.allocate(1)))
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPendingChannelMayFinishInBlockingMode(boolean isOverlay) throws Exception {
        SocketChannel channel = pending();
        channel.configureBlocking(true);
        var finishing = Background.start(channel::finishConnect).blocked();

        var _ = decide(isOverlay);

        assertThat(finishing.result().get()).isTrue();
    }

    @Test
    void aRefusalSelectsTheChannelAndClosesIt() throws Exception {
        Selector selector = workloads.own(provider.openSelector());
        SocketChannel channel = pending();
        channel.register(selector, SelectionKey.OP_CONNECT);

        asked.take().refuse(new ConnectException("it is strict"));

        assertThat(selector.select()).isOne();
        assertThatThrownBy(channel::finishConnect).hasMessage("it is strict");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aBlockingChannelKeepsItsTimeoutAndCanBeClosed() throws Exception {
        SocketChannel timed = workloads.own(provider.openSocketChannel());
        assertThatThrownBy(() -> timed.socket().connect(SERVICE, 1)).isInstanceOf(SocketTimeoutException.class);
        assertThat(asked.take().isDone()).isTrue();

        SocketChannel channel = workloads.own(provider.openSocketChannel());
        var connecting = new FutureTask<>(() -> channel.connect(SERVICE));
        new Thread(connecting).start();
        var _ = asked.take();
        channel.close();

        assertThatThrownBy(connecting::get).hasCauseInstanceOf(AsynchronousCloseException.class);
    }

    private AsynchronousSocketChannel asynchronous() throws IOException {
        return workloads.own(
                OverlayAsynchronousChannelProvider.routedBy(routing, AsynchronousChannelProvider.provider())
                        .openAsynchronousSocketChannel(null));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAsynchronousChannelCompletesLater(boolean isOverlay) throws Exception {
        AsynchronousSocketChannel channel = asynchronous();
        Future<Void> connecting = channel.connect(SERVICE);
        assertThat(connecting).isNotDone();

        var _ = decide(isOverlay);

        connecting.get();
        assertThat(channel.getRemoteAddress()).isEqualTo(SERVICE);
    }

    @Test
    void closingAnAsynchronousChannelEndsItsWait() throws Exception {
        AsynchronousSocketChannel channel = asynchronous();
        Future<Void> connecting = channel.connect(SERVICE);

        channel.close();

        assertThatThrownBy(connecting::get).hasCauseInstanceOf(AsynchronousCloseException.class);
    }

    @Test
    void loopbackNeedsNoOverlay() throws IOException {
        var local = new InetSocketAddress(HOST, 0);
        ServerSocketChannel listener =
                workloads.own(provider.openServerSocketChannel()).bind(local);
        DatagramChannel datagrams =
                workloads.own(provider.openDatagramChannel()).bind(local);

        assertThat(workloads.own(provider.openSocketChannel()).connect(listener.getLocalAddress()))
                .isTrue();
        assertThat(workloads.own(listener.accept()).isConnected()).isTrue();
        datagrams.send(ByteBuffer.allocate(1), datagrams.getLocalAddress());
        assertThat(datagrams.receive(ByteBuffer.allocate(1))).isNotNull();
        assertThat(hasStarted).isFalse();
        assertThat(asked).isEmpty();
    }
}
