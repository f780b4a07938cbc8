package io.dunlin.nio.datagram;

import static io.dunlin.nio.EndpointPair.FIRST;
import static io.dunlin.nio.EndpointPair.HOST_ACCESS;
import static io.dunlin.nio.EndpointPair.SECOND;
import static java.net.StandardSocketOptions.IP_MULTICAST_IF;
import static java.net.StandardSocketOptions.SO_REUSEPORT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.dunlin.nio.EndpointPair;
import io.dunlin.nio.HostAccess;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.PortUnreachableException;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What a datagram channel does with two networks, for which the JDK's channels are no reference. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class DatagramRoutingTest {
    private static final InetAddress LOOPBACK = IpAddress.parse("127.0.0.1").toInetAddress();
    private static final InetAddress GROUP = IpAddress.parse("239.255.188.1").toInetAddress();
    private static final int PORT = 21_860;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private EndpointPair pair;
    private SelectorProvider provider;
    private SelectorProvider offHost;
    private DatagramChannel onHost;
    private DatagramChannel onOverlay;

    @BeforeEach
    void start() throws IOException {
        pair = new EndpointPair("127.0.188.3");
        provider = provider(HOST_ACCESS);
        offHost = provider(HOST_ACCESS.withWildcardOnHost(false));
        onHost = open(SelectorProvider.provider()).bind(new InetSocketAddress(LOOPBACK, 0));
        onOverlay = open(OverlaySelectorProvider.of(pair.second().socketHost())).bind(new InetSocketAddress(SECOND, 0));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
        pair.close();
    }

    private SelectorProvider provider(HostAccess access) {
        return OverlaySelectorProvider.of(pair.first().socketHost(), access);
    }

    private DatagramChannel open(SelectorProvider from) throws IOException {
        DatagramChannel channel = from.openDatagramChannel();
        opened.add(channel);
        return channel;
    }

    private static InetSocketAddress at(InetAddress address, DatagramChannel channel) {
        return new InetSocketAddress(address, channel.socket().getLocalPort());
    }

    private static void send(DatagramChannel from, String text, SocketAddress to) throws IOException {
        from.send(UTF_8.encode(text), to);
    }

    /** Receives the expected text, and returns its sender. */
    private static InetSocketAddress expect(DatagramChannel channel, String text) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(100);
        SocketAddress sender = channel.receive(buffer);
        assertThat(UTF_8.decode(buffer.flip()).toString()).isEqualTo(text);
        return (InetSocketAddress) Objects.requireNonNull(sender);
    }

    /** Exchanges a request and a reply, and returns the client's address as the server saw it. */
    private static InetSocketAddress exchange(DatagramChannel client, DatagramChannel server, InetAddress address)
            throws IOException {
        send(client, "request", at(address, server));
        InetSocketAddress seen = expect(server, "request");
        send(server, "reply", seen);
        assertThat(expect(client, "reply")).isEqualTo(at(address, server));
        return seen;
    }

    private boolean isBoundOnOverlay(int port) {
        return SocketStack.of(pair.first().socketHost()).udpSockets().isBound(new InetSocketAddress(FIRST, port));
    }

    private static void assertRefused(DatagramChannel client, InetSocketAddress address) throws IOException {
        client.connect(address).write(ByteBuffer.allocate(1));
        assertThatThrownBy(() -> client.read(ByteBuffer.allocate(1))).isInstanceOf(PortUnreachableException.class);
        client.disconnect();
    }

    private static void assertFreeOnHost(int port) throws IOException {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.bind(new InetSocketAddress(LOOPBACK, port));
        }
    }

    @Test
    void aWildcardChannelServesBothNetworksOnOnePort() throws IOException {
        DatagramChannel server = open(provider).bind(null);
        exchange(onHost, server, LOOPBACK);
        exchange(onOverlay, server, FIRST);

        Selector selector = provider.openSelector();
        opened.add(selector);
        server.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        for (DatagramChannel client : List.of(onHost, onOverlay)) {
            assertThat(selector.selectNow(_ -> {})).isZero();
            send(client, "selected", at(client.equals(onHost) ? LOOPBACK : FIRST, server));
            assertThat(selector.select(_ -> {})).isOne();
            expect(server, "selected");
        }
    }

    @Test
    void aBusyOverlayDoesNotStarveTheHost() throws IOException {
        DatagramChannel server = open(provider).bind(null);
        DatagramChannel marker = open(provider).bind(null);
        for (int i = 0; i < 200; i++) {
            send(onOverlay, "overlay", at(FIRST, server));
        }
        send(onHost, "host", at(LOOPBACK, server));
        exchange(onOverlay, marker, FIRST);

        var senders = new ArrayList<SocketAddress>();
        for (int i = 0; i < 100; i++) {
            senders.add(server.receive(ByteBuffer.allocate(10)));
        }
        assertThat(senders).contains(onHost.getLocalAddress());
    }

    @Test
    void aClientOfTheHostHasNoOverlayPortUntilItSendsThere() throws IOException {
        DatagramChannel client = open(provider);
        int port = exchange(client, onHost, LOOPBACK).getPort();
        assertThat(isBoundOnOverlay(port)).isFalse();

        assertThat(exchange(client, onOverlay, SECOND)).isEqualTo(new InetSocketAddress(FIRST, port));
        client.close();
        assertThat(isBoundOnOverlay(port)).isFalse();
    }

    @Test
    void afterTheEndpointIsClosedTheHostWorksAndOverlayDestinationsFail() throws Exception {
        DatagramChannel both = open(provider).bind(null);
        DatagramChannel overlayOnly = open(provider).bind(new InetSocketAddress(FIRST, 0));
        var blocked = new FutureTask<>(() -> overlayOnly.receive(ByteBuffer.allocate(1)));
        Thread.ofVirtual().start(blocked);
        InetSocketAddress remote = at(SECOND, onOverlay);
        pair.first().close();

        assertThatThrownBy(blocked::get).cause().isInstanceOf(SocketException.class);
        for (DatagramChannel channel :
                List.of(both, open(provider).bind(null), open(offHost).bind(null))) {
            exchange(channel, onHost, LOOPBACK);
            assertThatThrownBy(() -> send(channel, "lost", remote)).hasMessageContaining("endpoint is closed");
        }
    }

    @Test
    void aChannelOnTheOverlayAddressAcceptsOnlyRepliesFromTheHost() throws IOException {
        DatagramChannel server = open(provider).bind(new InetSocketAddress(FIRST, PORT));
        assertFreeOnHost(PORT);
        exchange(server, onHost, LOOPBACK);
        exchange(onOverlay, server, FIRST);
        assertFreeOnHost(PORT);
    }

    @Test
    void aChannelOnAHostAddressAcceptsOnlyRepliesFromTheOverlay() throws IOException {
        DatagramChannel server = open(provider).bind(new InetSocketAddress(LOOPBACK, PORT));
        assertRefused(onOverlay, new InetSocketAddress(FIRST, PORT));
        InetSocketAddress replyPort = exchange(server, onOverlay, SECOND);

        DatagramChannel stranger = open(OverlaySelectorProvider.of(pair.second().socketHost()));
        send(
                stranger,
                "unsolicited",
                new InetSocketAddress(IpAddress.parse("fd00::2").toInetAddress(), replyPort.getPort()));
        send(onOverlay, "solicited", replyPort);
        expect(server, "solicited");
    }

    @Test
    void aWildcardChannelThatIsKeptOffTheHostIsReachedOverLoopbackByItsOwnEndpointOnly() throws IOException {
        DatagramChannel server = open(offHost).bind(new InetSocketAddress(PORT));
        assertFreeOnHost(PORT);
        exchange(onOverlay, server, FIRST);
        exchange(open(offHost), server, LOOPBACK);
        exchange(open(offHost).bind(null), onHost, LOOPBACK);
    }

    @Test
    void aPortThatIsTakenOnTheHostIsExplainedAndReleasedOnTheOverlay() throws IOException {
        int port = onHost.socket().getLocalPort();
        DatagramChannel channel = open(provider);
        assertThatThrownBy(() -> channel.bind(new InetSocketAddress(port)))
                .isInstanceOf(BindException.class)
                .hasMessageContaining("listen=overlay");
        assertThat(isBoundOnOverlay(port)).isFalse();
        assertThat(channel.getLocalAddress()).isNull();
    }

    @Test
    void connectingToOneNetworkShutsOutTheOtherUntilTheChannelDisconnects() throws IOException {
        DatagramChannel channel = open(provider).bind(new InetSocketAddress(PORT));
        channel.connect(at(SECOND, onOverlay));
        assertThat(channel.getLocalAddress()).isEqualTo(new InetSocketAddress(FIRST, PORT));
        send(onHost, "unwanted", at(LOOPBACK, channel));
        exchange(channel, onOverlay, SECOND);
        send(onHost, "unwanted", at(LOOPBACK, channel));

        channel.disconnect();
        exchange(onHost, channel, LOOPBACK);
        channel.connect(at(LOOPBACK, onHost));
        assertRefused(onOverlay, at(FIRST, channel));
        exchange(channel, onHost, LOOPBACK);

        channel.socket().connect(at(SECOND, onOverlay));
        exchange(channel, onOverlay, SECOND);
    }

    @Test
    void aDatagramFromTheHostWithAnOverlaySourceAddressIsDropped() throws IOException {
        InetAddress claimed = IpAddress.parse("127.0.188.77").toInetAddress();
        DatagramChannel server = open(provider(
                        HostAccess.except(claimed::equals).withWildcardOnHost(true)))
                .bind(null);
        DatagramChannel impostor = open(SelectorProvider.provider()).bind(new InetSocketAddress(claimed, 0));
        send(impostor, "forged", at(LOOPBACK, server));
        exchange(onHost, server, LOOPBACK);
    }

    @Test
    void channelsWithReusePortShareAPortAndTheNewestReceivesFromTheOverlay() throws IOException {
        DatagramChannel older = open(provider).setOption(SO_REUSEPORT, true).bind(new InetSocketAddress(PORT));
        DatagramChannel newer = open(provider).setOption(SO_REUSEPORT, true).bind(new InetSocketAddress(PORT));
        exchange(onOverlay, newer, FIRST);
        newer.close();
        exchange(onOverlay, older, FIRST);
    }

    @Test
    void anIpv4ChannelDoesNotListenOnTheOverlaysIpv6Address() throws IOException {
        DatagramChannel server = provider.openDatagramChannel(StandardProtocolFamily.INET);
        opened.add(server);
        server.bind(null);
        DatagramChannel client = open(OverlaySelectorProvider.of(pair.second().socketHost()));
        assertRefused(client, at(IpAddress.parse("fd00::2").toInetAddress(), server));
        exchange(client, server, FIRST);
    }

    @Test
    void multicastUsesTheHostEvenIfWildcardsAreKeptOffIt() throws IOException {
        NetworkInterface loopback = NetworkInterface.getByInetAddress(LOOPBACK);
        DatagramChannel member = open(provider).bind(new InetSocketAddress(PORT));
        DatagramChannel hidden = open(offHost).bind(new InetSocketAddress(PORT + 1));
        DatagramChannel sender = provider.openDatagramChannel(StandardProtocolFamily.INET);
        opened.add(sender);
        sender.setOption(IP_MULTICAST_IF, loopback);

        MembershipKey key = member.join(GROUP, loopback);
        hidden.socket().joinGroup(new InetSocketAddress(GROUP, 0), loopback);
        assertThat(key.channel()).isSameAs(member);
        assertThat(member.join(GROUP, loopback)).isSameAs(key);
        for (DatagramChannel receiver : List.of(member, hidden)) {
            send(sender, "to the group", at(GROUP, receiver));
            expect(receiver, "to the group");
        }
        member.close();
        assertThat(key.isValid()).isFalse();
    }

    @Test
    @SuppressWarnings("deprecation")
    void multicastOnTheOverlaysInterfaceIsRefusedWithAReason() throws IOException {
        // Only the agent creates an interface for the overlay, so loopback stands in for it.
        NetworkInterface device = NetworkInterface.getByInetAddress(LOOPBACK);
        DatagramChannel channel = open(provider(HostAccess.except(InetAddress::isLoopbackAddress)));
        var socket = (MulticastSocket) channel.socket();
        String reason = "Multicast is not supported on the overlay interface " + device.getName();

        assertThatThrownBy(() -> channel.join(GROUP, device)).hasMessageStartingWith(reason);
        assertThatThrownBy(() -> channel.setOption(IP_MULTICAST_IF, device)).hasMessageStartingWith(reason);
        assertThatThrownBy(() -> socket.joinGroup(new InetSocketAddress(GROUP, 0), device))
                .hasMessageStartingWith(reason);
        assertThatThrownBy(() -> socket.setInterface(LOOPBACK)).hasMessageStartingWith(reason);
        assertThatThrownBy(() -> onOverlay.join(GROUP, device)).hasMessageContaining("host access");
    }

    @Test
    void aPlainSocketIgnoresTheInterruptOfAPlatformThreadButNotOfAVirtualOne() throws Exception {
        MulticastSocket socket = DatagramSockets.open(provider);
        opened.add(socket);
        socket.bind(null);
        assertThat(socket.getChannel()).isNull();

        FutureTask<Boolean> onPlatform = interruptedReceive(socket);
        Thread.ofPlatform().daemon().start(onPlatform);
        send(onOverlay, "wake up", new InetSocketAddress(FIRST, socket.getLocalPort()));
        assertThat(onPlatform.get()).as("the interrupt status").isTrue();

        FutureTask<Boolean> onVirtual = interruptedReceive(socket);
        Thread.ofVirtual().start(onVirtual);
        assertThatThrownBy(onVirtual::get)
                .cause()
                .isInstanceOf(SocketException.class)
                .hasMessage("Closed by interrupt");
        assertThat(socket.isClosed()).isTrue();
    }

    private static FutureTask<Boolean> interruptedReceive(MulticastSocket socket) {
        return new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            socket.receive(new DatagramPacket(new byte[10], 10));
            return Thread.interrupted();
        });
    }

    @Test
    void aSenderThatOutrunsTheDataPathWaitsAndLosesNothingLocally() throws IOException {
        DatagramChannel sender = open(provider).bind(null).connect(at(SECOND, onOverlay));
        ByteBuffer data = ByteBuffer.allocateDirect(60_000);
        for (int i = 0; i < 100; i++) {
            assertThat(sender.write(data.clear())).isEqualTo(60_000);
        }

        Selector selector = provider.openSelector();
        opened.add(selector);
        sender.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
        for (int i = 0; i < 100; i++) {
            if (sender.write(data.clear()) == 0) {
                assertThat(data.position()).isZero();
                assertThat(selector.select(_ -> {})).isOne();
                assertThat(sender.write(data)).isEqualTo(60_000);
            }
        }
        assertThat(onOverlay.receive(data.clear())).isEqualTo(sender.getLocalAddress());
        assertThat(data.position()).isEqualTo(60_000);
    }

    @Test
    void aDatagramAllocatesNothing() throws IOException {
        // Over the endpoint's own loopback, this thread does all of the work of the UDP stack.
        SelectorProvider own = OverlaySelectorProvider.of(pair.first().socketHost());
        DatagramChannel sender = open(own);
        DatagramChannel receiver = open(own).bind(null);
        InetSocketAddress address = at(LOOPBACK, receiver);
        ByteBuffer data = ByteBuffer.allocateDirect(1000);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = 0;
        for (int i = -100; i < 5000; i++) {
            before = i == 0 ? threads.getCurrentThreadAllocatedBytes() : before;
            sender.send(data.clear(), address);
            receiver.receive(data.clear());
        }
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 5000).isLessThan(8);
    }

    @Test
    void anUnreachableChannelReleasesItsPorts() throws IOException {
        provider.openDatagramChannel().bind(new InetSocketAddress(PORT + 2));
        while (isBoundOnOverlay(PORT + 2) && !Thread.currentThread().isInterrupted()) {
            System.gc();
        }
        assertThat(isBoundOnOverlay(PORT + 2)).isFalse();
    }
}
