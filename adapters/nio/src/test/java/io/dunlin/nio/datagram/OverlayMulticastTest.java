package io.dunlin.nio.datagram;

import static io.dunlin.nio.EndpointPair.FIRST;
import static io.dunlin.nio.EndpointPair.HOST_ACCESS;
import static io.dunlin.nio.EndpointPair.SECOND;
import static java.net.StandardSocketOptions.IP_MULTICAST_IF;
import static java.net.StandardSocketOptions.IP_MULTICAST_LOOP;
import static java.net.StandardSocketOptions.IP_MULTICAST_TTL;
import static java.net.StandardSocketOptions.SO_BROADCAST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.dunlin.nio.EndpointPair;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.node.NetworkOptions;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Multicast on a network that has the option, in the cases for which the JDK on loopback is no reference. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class OverlayMulticastTest {
    private static final InetAddress LOOPBACK = IpAddress.parse("127.0.0.1").toInetAddress();
    private static final int PORT = 20_620;
    private static final InetSocketAddress GROUP =
            new InetSocketAddress(IpAddress.parse("239.255.206.20").toInetAddress(), PORT);

    private final List<AutoCloseable> opened = new ArrayList<>();
    private EndpointPair pair;
    private SelectorProvider first;
    private SelectorProvider second;

    @BeforeEach
    void start() throws IOException {
        pair = new EndpointPair("127.0.206.4", NetworkOptions.DEFAULT.multicast());
        // Without this, the datagrams of these tests would take the host's default route.
        assertThat(SocketStack.of(pair.first().socketHost()).udpSockets().hasMulticast())
                .isTrue();
        first = OverlaySelectorProvider.of(pair.first().socketHost(), HOST_ACCESS);
        second = OverlaySelectorProvider.of(pair.second().socketHost(), HOST_ACCESS.withWildcardOnHost(false));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
        pair.close();
    }

    private DatagramChannel open(SelectorProvider from) throws IOException {
        DatagramChannel channel = from.openDatagramChannel();
        opened.add(channel);
        return channel;
    }

    private DatagramChannel member(SelectorProvider from, InetSocketAddress group) throws IOException {
        DatagramChannel channel = open(from).bind(new InetSocketAddress(group.getPort()));
        channel.socket().joinGroup(group, null);
        return channel;
    }

    private static void send(DatagramChannel from, String text, SocketAddress to) throws IOException {
        from.send(UTF_8.encode(text), to);
    }

    /** Receives the expected text, and returns its sender. */
    private static InetSocketAddress expect(DatagramChannel channel, String text) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(65_536);
        SocketAddress sender = channel.receive(buffer);
        assertThat(UTF_8.decode(buffer.flip()).toString()).isEqualTo(text);
        return (InetSocketAddress) Objects.requireNonNull(sender);
    }

    @ParameterizedTest
    @CsvSource({"239.255.206.20, 10.0.0.2", "224.0.0.251, 10.0.0.2", "ff05::206, fd00::2", "ff02::206, fd00::2"})
    void theOverlayIsTheDefaultInterfaceAndMembersCanReply(String address, String source) throws IOException {
        var group = new InetSocketAddress(IpAddress.parse(address).toInetAddress(), PORT);
        DatagramChannel own = member(first, group);
        DatagramChannel other = member(second, group);
        DatagramChannel sender = open(first);

        for (String text : List.of("small", "fragmented".repeat(6000))) {
            send(sender, text, group);
            expect(own, text);
            InetSocketAddress from = expect(other, text);
            assertThat(from.getAddress()).isEqualTo(IpAddress.parse(source).toInetAddress());
            send(other, "reply", from);
            expect(sender, "reply");
        }
    }

    @Test
    void loopbackAndTimeToLiveDecideWhichSideGetsACopy() throws IOException {
        DatagramChannel own = member(first, GROUP);
        DatagramChannel other = member(second, GROUP);
        DatagramChannel sender = open(first);

        send(sender.setOption(IP_MULTICAST_LOOP, false), "only others", GROUP);
        send(sender.setOption(IP_MULTICAST_TTL, 0), "nobody", GROUP);
        send(sender.setOption(IP_MULTICAST_LOOP, true), "only own", GROUP);
        send(sender.setOption(IP_MULTICAST_TTL, 1), "all", GROUP);

        expect(own, "only own");
        expect(own, "all");
        expect(other, "only others");
        expect(other, "all");
    }

    @Test
    void aChannelOnAGroupsAddressCanBeAMemberOnBothNetworks() throws IOException {
        NetworkInterface loopback = NetworkInterface.getByInetAddress(LOOPBACK);
        DatagramChannel member = open(second).bind(GROUP);
        member.socket().joinGroup(GROUP, null);
        member.join(GROUP.getAddress(), loopback);
        DatagramChannel chosen = first.openDatagramChannel(StandardProtocolFamily.INET);
        DatagramChannel bound = first.openDatagramChannel(StandardProtocolFamily.INET);
        opened.addAll(List.of(chosen, bound));

        send(chosen.setOption(IP_MULTICAST_IF, loopback), "by the option", GROUP);
        assertThat(expect(member, "by the option").getAddress()).isNotEqualTo(FIRST);
        send(bound.bind(new InetSocketAddress(LOOPBACK, 0)), "by the bound address", GROUP);
        assertThat(expect(member, "by the bound address").getAddress()).isEqualTo(LOOPBACK);
        send(open(first), "unicast is not for this address", new InetSocketAddress(SECOND, PORT));
        send(open(first), "by default", GROUP);
        assertThat(expect(member, "by default").getAddress()).isEqualTo(FIRST);
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.255", "255.255.255.255"})
    void aBroadcastNeedsTheOptionAndReachesEveryEndpoint(String address) throws IOException {
        var all = new InetSocketAddress(IpAddress.parse(address).toInetAddress(), PORT);
        DatagramChannel own = open(first).bind(new InetSocketAddress(PORT));
        DatagramChannel other = open(second).bind(all);
        DatagramChannel sender = open(first);

        assertThatThrownBy(() -> send(sender, "refused", all)).hasMessageContaining("set SO_BROADCAST");
        send(sender.setOption(SO_BROADCAST, true), "to all", all);

        expect(own, "to all");
        assertThat(expect(other, "to all").getAddress()).isEqualTo(FIRST);
    }

    @Test
    void theEndpointIsAMemberUntilItsLastSocketLeaves() throws IOException {
        DatagramChannel one = member(second, GROUP);
        DatagramChannel two = member(second, new InetSocketAddress(GROUP.getAddress(), PORT + 1));

        one.close();
        assertThat(pair.second().groups().joined()).containsExactly(IpAddress.of(GROUP.getAddress()));
        two.socket().leaveGroup(GROUP, null);
        assertThat(pair.second().groups().joined()).isEmpty();
    }

    @Test
    void joiningTooManyGroupsOrOnAClosedEndpointFailsWithTheReason() throws IOException {
        DatagramChannel member = open(second);
        for (int i = 0; i < 256; i++) {
            member.socket()
                    .joinGroup(
                            new InetSocketAddress(
                                    IpAddress.parse("239.206.0." + i).toInetAddress(), 0),
                            null);
        }
        assertThatThrownBy(() -> member.socket().joinGroup(GROUP, null))
                .isInstanceOf(SocketException.class)
                .hasMessageContaining("256");

        pair.second().close();
        assertThatThrownBy(() -> member.socket().joinGroup(GROUP, null)).hasMessageStartingWith("Network is down");
        member.close();
    }

    @Test
    void theEndpointsOwnSocketsJoinGroupsAndBroadcast() throws IOException {
        try (var sender = pair.first().datagramSocket(PORT);
                var member = pair.second().datagramSocket(PORT)) {
            sender.joinGroup(GROUP.getAddress());
            sender.setMulticastLoopback(false);
            member.joinGroup(GROUP.getAddress());
            assertThatThrownBy(() -> member.joinGroup(GROUP.getAddress())).hasMessageStartingWith("Already a member");
            assertThatThrownBy(() -> member.joinGroup(FIRST)).hasMessageStartingWith("Not a multicast address");

            sender.send(new byte[] {1}, GROUP);
            assertThat(member.receive(Duration.ofSeconds(30)).toBytes()).containsExactly(1);
            member.leaveGroup(GROUP.getAddress());
            sender.send(new byte[] {2}, GROUP);
            sender.send(
                    new byte[] {3},
                    new InetSocketAddress(IpAddress.parse("10.0.0.255").toInetAddress(), PORT));
            assertThat(member.receive(Duration.ofSeconds(30)).toBytes()).containsExactly(3);
            assertThat(sender.receive(Duration.ofSeconds(30)).toBytes()).containsExactly(3);
        }
        assertThat(pair.first().groups().joined()).isEmpty();
    }

    @Test
    void sendingToAGroupAndLoopingBackAllocatesNothing() throws IOException {
        int datagrams = 2000;
        DatagramChannel member = open(OverlaySelectorProvider.of(pair.first().socketHost()))
                .bind(new InetSocketAddress(PORT))
                .setOption(IP_MULTICAST_TTL, 0); // This leaves out the wait for space in the transmit queue.
        member.socket().joinGroup(GROUP, null);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ByteBuffer buffer = ByteBuffer.allocate(64);
        long allocated = 0;
        for (int round = 0; round < 2; round++) { // The first round allocates the queues.
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < datagrams; i++) {
                member.send(buffer.clear(), GROUP);
                member.receive(buffer.clear());
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertThat(allocated).isLessThan(datagrams);
    }
}
