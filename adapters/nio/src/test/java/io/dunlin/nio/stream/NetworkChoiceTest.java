package io.dunlin.nio.stream;

import static io.dunlin.nio.stream.TwoWorkloads.HOST;
import static io.dunlin.nio.stream.TwoWorkloads.WEB;
import static io.dunlin.nio.stream.TwoWorkloads.WEB6;
import static java.nio.channels.SelectionKey.OP_CONNECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.nio.HostAccess;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which network a channel uses, and what it carries over from before the choice. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class NetworkChoiceTest {
    private final TwoWorkloads workloads = new TwoWorkloads();

    NetworkChoiceTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        workloads.close();
    }

    private SocketChannel client() throws IOException {
        return workloads.own(workloads.app.openSocketChannel());
    }

    private static InetSocketAddress at(InetAddress address, ServerSocketChannel listener) {
        return new InetSocketAddress(address, listener.socket().getLocalPort());
    }

    @Test
    void aWildcardListenerAcceptsFromBothNetworksOnOnePort() throws Exception {
        ServerSocketChannel listener =
                workloads.own(workloads.web.openServerSocketChannel()).bind(null);
        for (InetAddress address : List.of(WEB, HOST, WEB6)) {
            var accepting = Background.start(listener::accept).blocked();
            client().connect(at(address, listener));
            var accepted =
                    (OverlaySocketChannel) workloads.own(accepting.result().get());
            assertThat(accepted.getLocalAddress()).isEqualTo(at(address, listener));
            assertThat(accepted.hostChannel() != null).isEqualTo(address.equals(HOST));
        }
    }

    @Test
    void wildcardListenersCanShareAPortAndTheFirstServesTheOverlay() throws IOException {
        ServerSocketChannel first = workloads.own(workloads.web.openServerSocketChannel());
        ServerSocketChannel second = workloads.own(workloads.web.openServerSocketChannel());
        first.setOption(StandardSocketOptions.SO_REUSEPORT, true).bind(null);
        assertThatThrownBy(() -> second.bind(first.getLocalAddress())).isInstanceOf(BindException.class);
        second.setOption(StandardSocketOptions.SO_REUSEPORT, true).bind(first.getLocalAddress());
        client().connect(at(WEB, second));
        assertThat(workloads.own(first.accept()).getLocalAddress()).isEqualTo(at(WEB, first));
    }

    @Test
    void aPortThatTheHostRefusesIsExplainedAndTheChannelStaysUnbound() throws IOException {
        ServerSocketChannel other = workloads.own(ServerSocketChannel.open()).bind(new InetSocketAddress(HOST, 0));
        ServerSocketChannel listener = workloads.own(workloads.web.openServerSocketChannel());
        assertThatThrownBy(
                        () -> listener.bind(new InetSocketAddress(other.socket().getLocalPort())))
                .isInstanceOf(BindException.class)
                .hasMessageStartingWith("Address already in use")
                .hasMessageContaining("listen=overlay");
        assertThat(listener.bind(at(WEB, other)).getLocalAddress()).isEqualTo(at(WEB, other));
    }

    @Test
    void byDefaultAWildcardListenerIsReachedThroughLoopbackByItsOwnEndpointOnly() throws IOException {
        SelectorProvider provider = OverlaySelectorProvider.of(
                workloads.webEndpoint.socketHost(), HostAccess.except(TwoWorkloads::isOverlay));
        ServerSocketChannel listener =
                workloads.own(provider.openServerSocketChannel()).bind(new InetSocketAddress(16_161));
        InetSocketAddress loopback = at(InetAddress.getLoopbackAddress(), listener);
        assertThatThrownBy(() -> SocketChannel.open(loopback).close()).isInstanceOf(ConnectException.class);
        SocketChannel own = workloads.own(provider.openSocketChannel());
        own.connect(loopback);
        assertThat(workloads.own(listener.accept()).getRemoteAddress()).isEqualTo(own.getLocalAddress());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "10.0.0.2"})
    void optionsAndTheBoundPortApplyToEitherNetwork(String bound) throws IOException {
        for (InetAddress address : List.of(WEB, HOST)) {
            ServerSocketChannel listener = workloads.listen(address);
            SocketChannel client = client().setOption(StandardSocketOptions.TCP_NODELAY, true);
            client.bind(new InetSocketAddress(IpAddress.parse(bound).toInetAddress(), 0));
            client.setOption(StandardSocketOptions.SO_LINGER, 7);
            int port = client.socket().getLocalPort();
            client.connect(listener.getLocalAddress());
            assertThat(client.getOption(StandardSocketOptions.TCP_NODELAY)).isTrue();
            assertThat(client.getOption(StandardSocketOptions.SO_LINGER)).isEqualTo(7);
            assertThat(workloads.own(listener.accept()).socket().getPort()).isEqualTo(port);
        }
    }

    @Test
    void anEphemeralPortOfTheHostIsNotCarriedOverToAConnectionThatExists() throws IOException {
        InetSocketAddress server = at(WEB, workloads.listen(WEB));
        SocketChannel client = client().bind(null);
        int port = client.socket().getLocalPort();
        var _ = SocketStack.of(workloads.appEndpoint.socketHost())
                .tcpSockets()
                .connect(server, new InetSocketAddress(port), () -> {});

        client.connect(server);

        assertThat(client.socket().getLocalPort()).isNotEqualTo(port);
    }

    @Test
    void anOverlayDestinationNeverFallsBackToTheHost() throws IOException {
        // The host listens on an address that this provider takes for the overlay's.
        InetSocketAddress trap = at(HOST, workloads.listen(HOST));
        SelectorProvider provider =
                OverlaySelectorProvider.of(workloads.appEndpoint.socketHost(), HostAccess.except(HOST::equals));
        SocketChannel boundOnHost = workloads.own(provider.openSocketChannel());
        boundOnHost.bind(new InetSocketAddress(IpAddress.parse("127.0.161.8").toInetAddress(), 0));
        assertThatThrownBy(() -> boundOnHost.connect(trap)).isInstanceOf(BindException.class);
        workloads.appEndpoint.close();
        assertThatThrownBy(() -> provider.openSocketChannel().connect(trap)).isInstanceOf(SocketException.class);
    }

    @Test
    void closingTheEndpointEndsItsListenersButLeavesTheHostUsable() throws Exception {
        ServerSocketChannel both =
                workloads.own(workloads.web.openServerSocketChannel()).bind(null);
        var accepting = Background.start(workloads.listen(WEB)::accept).blocked();
        workloads.webEndpoint.close();
        assertThatThrownBy(accepting.result()::get).hasCauseInstanceOf(AsynchronousCloseException.class);
        workloads.own(workloads.web.openSocketChannel()).connect(at(HOST, both));
        assertThat(workloads.own(both.accept()).isConnected()).isTrue();
        assertThat(workloads
                        .own(workloads.web.openServerSocketChannel())
                        .bind(null)
                        .getLocalAddress())
                .isNotNull();
    }

    @Tag("slow")
    @Test
    void aNonBlockingAttemptToAnUnusedAddressFailsWithNoRouteToHost() throws IOException {
        Selector selector = workloads.own(workloads.app.openSelector());
        SocketChannel client = client();
        client.configureBlocking(false).register(selector, OP_CONNECT);
        client.connect(new InetSocketAddress(IpAddress.parse("10.0.0.99").toInetAddress(), 80));
        assertThat(selector.select()).isOne();
        assertThatThrownBy(client::finishConnect).isInstanceOf(NoRouteToHostException.class);
        assertThat(client.isOpen()).isFalse();
    }
}
