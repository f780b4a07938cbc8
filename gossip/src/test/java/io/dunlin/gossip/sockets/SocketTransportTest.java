package io.dunlin.gossip.sockets;

import static io.dunlin.gossip.sockets.Stations.LONG;
import static io.dunlin.gossip.sockets.Stations.at;
import static io.dunlin.gossip.transport.TestAddresses.literal;
import static io.dunlin.gossip.transport.TransportCounter.*;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.dunlin.gossip.transport.internal.Transport.CallResult;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the transport's contract over loopback. */
@Timeout(60)
class SocketTransportTest {
    private static final Duration SHORT = Duration.ofMillis(300);

    private final Stations stations = new Stations();

    @AfterEach
    void close() {
        stations.close();
    }

    private static void assumeIpv6(String address) throws IOException {
        if (address.contains(":")) {
            try (var probe = new ServerSocket(0, 1, literal(address))) {
                assumeThat(probe.isBound()).isTrue();
            } catch (IOException e) {
                assumeThat(false).as("this host has no IPv6 loopback").isTrue();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void deliversPacketsWithTheirSender(String address) throws Exception {
        assumeIpv6(address);
        var a = stations.open(address);
        var b = stations.open(address);

        a.send(b.address, "hello");

        assertThat(b.nextPacket()).isEqualTo(new Station.Packet(a.address, "hello"));
        assertThat(a.count(PACKETS_SENT)).isEqualTo(1);
        assertThat(a.count(PACKET_BYTES_SENT)).isEqualTo(5);
        assertThat(b.count(PACKETS_RECEIVED)).isEqualTo(1);
        assertThat(b.count(PACKET_BYTES_RECEIVED)).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void deliversCallsAndResponses(String address) throws Exception {
        assumeIpv6(address);
        var a = stations.open(address);
        var b = stations.open(address);
        String large = "x".repeat(5_000_000);

        assertThat(a.call(b.address, "answer me", true)).isEqualTo(Station.reply("re: answer me"));
        assertThat(a.call(b.address, large, true)).isEqualTo(Station.reply("re: " + large));
        assertThat(a.call(b.address, "no answer", false)).isEqualTo(new CallResult.Sent());

        assertThat(b.nextCall()).isEqualTo("answer me");
        assertThat(b.nextCall()).isEqualTo(large);
        assertThat(b.nextCall()).isEqualTo("no answer");
        b.awaitNoStreams();
        a.awaitNoStreams();
    }

    @Test
    void keepsReadingAsFastAsABacklogOfTasksSends() throws Exception {
        assertThat(stations.open("127.0.0.1").sendBurstToSelf(10_000)).isGreaterThan(5_000);
    }

    @Test
    void anUnspecifiedIpv6AddressTakesBothFamilies() throws Exception {
        assumeIpv6("::1");
        var both = stations.open("::");
        var v4 = stations.open("127.0.0.1");
        var v6 = stations.open("::1");
        int port = both.address.getPort();

        v4.send(at("127.0.0.1", port), "four");
        assertThat(both.nextPacket()).isEqualTo(new Station.Packet(v4.address, "four"));
        v6.send(at("::1", port), "six");
        assertThat(both.nextPacket()).isEqualTo(new Station.Packet(v6.address, "six"));
        both.send(v4.address, "back");
        assertThat(v4.nextPacket().text()).isEqualTo("back");
        assertThat(v4.call(at("127.0.0.1", port), "four", true)).isEqualTo(Station.reply("re: four"));
        assertThat(v6.call(at("::1", port), "six", true)).isEqualTo(Station.reply("re: six"));
    }

    @Test
    void largestDatagramArrivesIntact() throws Exception {
        var a = stations.open("127.0.0.1");
        var b = stations.open("127.0.0.1");
        String largest = "x".repeat(65_507);

        a.send(b.address, largest);

        assertThat(b.nextPacket().text()).isEqualTo(largest);
    }

    @Test
    void aPacketThatCannotBeSentIsCountedAndHarmsNoOther() throws Exception {
        var a = stations.open("127.0.0.1");
        var b = stations.open("127.0.0.1");

        a.send(b.address, "x".repeat(65_508));
        a.send(at("::1", b.address.getPort()), "wrong family");
        a.send(at("127.0.0.1", 0), "no port");
        a.send(InetSocketAddress.createUnresolved("nowhere.invalid", 1), "no address");
        a.send(b.address, "after");

        assertThat(b.nextPacket().text()).isEqualTo("after");
        assertThat(a.count(PACKETS_NOT_SENT_FAILED)).isEqualTo(4);
        assertThat(a.count(PACKETS_SENT)).isEqualTo(1);
    }

    @Test
    void udpAndTcpHaveTheSamePort() throws Exception {
        var a = stations.open("127.0.0.1");
        try (var socket = new Socket(a.address.getAddress(), a.address.getPort())) {
            assertThat(socket.isConnected()).isTrue();
        }
        assertThatThrownBy(() -> stations.open(a.address, LONG))
                .isInstanceOf(BindException.class)
                .hasMessageContaining("gossip cannot listen on 127.0.0.1:" + a.address.getPort())
                .hasMessageContaining("choose a different one");
    }

    @Test
    void aTcpPortInUseLeavesTheUdpPortFree() throws Exception {
        try (var taken = new ServerSocket(0, 1, literal("127.0.0.1"))) {
            var address = at("127.0.0.1", taken.getLocalPort());

            assertThatThrownBy(() -> stations.open(address, LONG))
                    .isInstanceOf(BindException.class)
                    .hasMessageContaining("(TCP)");

            try (var udp = new DatagramSocket(address)) {
                assertThat(udp.isBound()).isTrue();
            }
        }
    }

    @Test
    void aUdpPortIsNotSharedWithASocketThatAllowsIt() throws Exception {
        try (var taken = new DatagramSocket(null)) {
            taken.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            taken.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            taken.bind(at("127.0.0.1", 0));

            assertThatThrownBy(() -> stations.open(at("127.0.0.1", taken.getLocalPort()), LONG))
                    .isInstanceOf(BindException.class)
                    .hasMessageContaining("(UDP)");
        }
    }

    @Test
    void nonLocalAddressIsReported() {
        assertThatThrownBy(() -> stations.open("203.0.113.1"))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("203.0.113.1")
                .hasMessageContaining("must belong to this host");
    }

    @Test
    void callToAClosedPortFailsWithTheReason() throws Exception {
        var a = stations.open("127.0.0.1");
        var gone = stations.open("127.0.0.1");
        gone.close();

        assertThat(((CallResult.Failed) a.call(gone.address, "hello", true)).why())
                .startsWith("cannot connect: Connection refused");
        assertThat(((CallResult.Failed) a.call(InetSocketAddress.createUnresolved("no host", 1), "hello", true)).why())
                .isEqualTo("unknown host");
        assertThat(a.count(CALLS_FAILED)).isEqualTo(2);
    }

    @Test
    void aCallToANameFindsItsAddress() throws Exception {
        var a = stations.open("127.0.0.1");
        var b = stations.open("127.0.0.1");
        var name = InetSocketAddress.createUnresolved("localhost", b.address.getPort());

        assertThat(a.call(name, "hello", true)).isEqualTo(Station.reply("re: hello"));
        assertThat(a.threadsSeen()).containsExactly(a.thread());
    }

    @Test
    void aCallThatIsNotAnsweredFailsAtItsDeadline() throws Exception {
        var a = stations.open("127.0.0.1");
        try (var silent = new ServerSocket(0, 1, literal("127.0.0.1"))) {
            var to = (InetSocketAddress) silent.getLocalSocketAddress();

            assertThat(((CallResult.Failed) a.call(to, "hello", true, SHORT)).why())
                    .contains("timed out waiting for a response");
        }
        a.awaitNoStreams();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "00", "00000005616263", "ffffffff", "000000"})
    void malformedResponseFailsTheCall(String hex) throws Exception {
        var a = stations.open("127.0.0.1");
        try (var peer = new ServerSocket(0, 1, literal("127.0.0.1"))) {
            var result = a.begin((InetSocketAddress) peer.getLocalSocketAddress(), "hello", true, LONG);
            try (var socket = peer.accept()) {
                assertThat(socket.getInputStream().readNBytes(9)).hasSize(9);
                socket.getOutputStream().write(HexFormat.of().parseHex(hex));
            }

            assertThat(result.get()).isInstanceOf(CallResult.Failed.class);
        }
        a.awaitNoStreams();
    }

    @Test
    void callsBeyondTheLimitFailAtOnceAndOthersDoNot() throws Exception {
        var a = stations.open("127.0.0.1");
        try (var silent = new ServerSocket(0, 200, literal("127.0.0.1"))) {
            var to = (InetSocketAddress) silent.getLocalSocketAddress();
            var waiting = new ArrayList<CompletableFuture<CallResult>>();
            for (int i = 0; i < SocketTransport.MAX_OUTBOUND_CALLS; i++) {
                waiting.add(a.begin(to, "hello", true, LONG));
            }

            assertThat(((CallResult.Failed) a.call(to, "hello", true)).why()).contains("too many concurrent calls");
            assertThat(waiting).noneMatch(CompletableFuture::isDone);

            a.close();
            for (var call : waiting) {
                assertThat(call.get()).isInstanceOf(CallResult.Failed.class);
            }
        }
    }

    @Test
    void closeIsIdempotentAndFailsEachCallOnce() throws Exception {
        var a = stations.open("127.0.0.1");
        var client = new Socket(a.address.getAddress(), a.address.getPort());
        a.awaitStreams(1);
        try (client;
                var silent = new ServerSocket(0, 1, literal("127.0.0.1"))) {
            var pending = a.begin((InetSocketAddress) silent.getLocalSocketAddress(), "hello", true, LONG);

            a.close();
            a.close();

            assertThat(pending.get()).isInstanceOf(CallResult.Failed.class);
            assertThat(a.callsToldTwice()).isZero();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
            // the ports have been released
            try (var tcp = new ServerSocket();
                    var udp = new DatagramSocket(a.address)) {
                tcp.bind(a.address);
                assertThat(udp.isBound()).isTrue();
            }
        }
        assertThat(((CallResult.Failed) a.call(a.address, "hello", true)).why()).contains("closed");
    }

    @Test
    void aStreamByteByByteIsUnderstood() throws Exception {
        var a = stations.open("127.0.0.1");
        try (var client = new Socket(a.address.getAddress(), a.address.getPort())) {
            client.setTcpNoDelay(true);
            for (byte b : Station.frame("slowly")) {
                client.getOutputStream().write(b);
                client.getOutputStream().flush();
            }
            assertThat(a.nextCall()).isEqualTo("slowly");
            assertThat(client.getInputStream().readAllBytes()).isEqualTo(Station.frame("re: slowly"));
        }
    }

    @Test
    void trailingBytesAreIgnored() throws Exception {
        var a = stations.open("127.0.0.1");
        try (var client = new Socket(a.address.getAddress(), a.address.getPort())) {
            client.getOutputStream().write(Station.frame("first"));
            client.getOutputStream().write(Station.frame("second"));
            assertThat(a.nextCall()).isEqualTo("first");
            a.awaitNoStreams();
        }
        assertThat(a.callsWaiting()).isZero();
    }

    @Test
    void halfClosedClientGetsItsResponse() throws Exception {
        var a = stations.open("127.0.0.1");
        try (var client = new Socket(a.address.getAddress(), a.address.getPort())) {
            client.getOutputStream().write(Station.frame("half"));
            client.shutdownOutput();
            assertThat(client.getInputStream().readAllBytes()).isEqualTo(Station.frame("re: half"));
        }
    }

    @Test
    void anExceptionWhileAResponseIsReadFailsTheCall() throws Exception {
        var a = stations.open("127.0.0.1");
        assertThat(a.call(a.address, "throw at the reply", true)).isInstanceOf(CallResult.Failed.class);
        assertThat(a.count(FAULTS)).isOne();
    }

    @Test
    void receiverExceptionClosesOnlyThatStream() throws Exception {
        var a = stations.open("127.0.0.1");

        a.send(a.address, "throw");
        assertThat(a.call(a.address, "throw", true)).isInstanceOf(CallResult.Failed.class);

        a.send(a.address, "well");
        assertThat(a.nextPacket().text()).isEqualTo("throw");
        assertThat(a.nextPacket().text()).isEqualTo("well");
        assertThat(a.call(a.address, "well", true)).isEqualTo(Station.reply("re: well"));
        assertThat(a.count(FAULTS)).isEqualTo(2);
        a.awaitNoStreams();
    }

    @Test
    void allCallbacksRunOnTheEventLoop() throws Exception {
        var a = stations.open("127.0.0.1");

        a.send(a.address, "packet");
        assertThat(a.call(a.address, "call".getBytes(UTF_8).length + "", true)).isInstanceOf(CallResult.Reply.class);
        a.nextPacket();

        assertThat(a.threadsSeen()).containsExactly(a.thread());
    }
}
