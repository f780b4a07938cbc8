package io.dunlin.gossip.sockets;

import static io.dunlin.gossip.sockets.Stations.at;
import static io.dunlin.gossip.transport.TransportCounter.*;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the transport against hostile peers that are slow, declare huge lengths, or open many connections. */
@Timeout(60)
class HostilePeersTest {
    private static final Duration SHORT = Duration.ofMillis(300);

    private final Stations stations = new Stations();

    @AfterEach
    void close() {
        stations.close();
    }

    @Test
    void idleOrSlowSenderIsClosedAtTheDeadline() throws Exception {
        var a = stations.open(at("127.0.0.1", 0), SHORT);
        try (var silent = new Socket(a.address.getAddress(), a.address.getPort());
                var slow = new Socket(a.address.getAddress(), a.address.getPort())) {
            slow.getOutputStream().write(0);

            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            assertThat(slow.getInputStream().read()).isEqualTo(-1);
        }
        a.awaitNoStreams();
        assertThat(a.count(STREAMS_REFUSED_LATE)).isEqualTo(2);
    }

    @Tag("slow")
    @Test
    void peerThatDoesNotReadIsClosedAtTheDeadline() throws Exception {
        var a = stations.open(at("127.0.0.1", 0), Duration.ofSeconds(2));
        try (var client = new Socket()) {
            client.setReceiveBufferSize(4096);
            client.connect(a.address);
            // more than the socket buffers can hold
            client.getOutputStream().write(Station.frame("x".repeat(8_000_000)));
            assertThat(a.nextCall()).hasSize(8_000_000);

            a.awaitNoStreams();
        }
        assertThat(a.count(STREAMS_REFUSED_LATE)).isEqualTo(1);
        assertThat(a.bytesHeld()).isZero();
    }

    @Test
    void hugeDeclaredLengthsReserveNoMemory() throws Exception {
        var a = stations.open("127.0.0.1");
        try (var claims = new Socket(a.address.getAddress(), a.address.getPort());
                var overclaims = new Socket(a.address.getAddress(), a.address.getPort());
                var nonsense = new Socket(a.address.getAddress(), a.address.getPort())) {
            overclaims.getOutputStream().write(HexFormat.of().parseHex("7fffffff"));
            assertThat(overclaims.getInputStream().read()).isEqualTo(-1);
            nonsense.getOutputStream().write(HexFormat.of().parseHex("ffffffff"));
            assertThat(nonsense.getInputStream().read()).isEqualTo(-1);
            claims.getOutputStream().write(HexFormat.of().parseHex("02000000" + "00".repeat(100)));
            a.awaitBytesReceived(4 + 4 + 104);

            assertThat(a.bytesHeld()).isLessThan(10_000);
        }
        a.awaitNoStreams();
        assertThat(a.count(STREAMS_REFUSED_TOO_LONG)).isEqualTo(1);
        assertThat(a.count(STREAMS_REFUSED_MALFORMED)).isEqualTo(1);
        assertThat(a.count(STREAMS_BROKEN)).isEqualTo(1);
        assertThat(a.bytesHeld()).isZero();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void incompleteMessagesAreLimitedToATwentiethOfTheHeap() throws Exception {
        long heap = 128 << 20;
        var a = stations.open(at("127.0.0.1", 0), Duration.ofSeconds(30), heap);
        var member = stations.open("127.0.0.2");
        var strangers = new ArrayList<Socket>();
        byte[] most = new byte[5 << 20];
        // the declared length exceeds what is sent
        System.arraycopy(HexFormat.of().parseHex("00600000"), 0, most, 0, 4);
        try {
            for (int i = 0; i < 4; i++) {
                Socket stranger = connect(a.address, "127.0.0.9");
                strangers.add(stranger);
                try {
                    stranger.getOutputStream().write(most);
                } catch (IOException e) {
                    // expected: the transport closed the connection during the write
                }
            }
            a.awaitCount(STREAMS_REFUSED_NO_MEMORY, 1);
            assertThat(a.bytesHeld()).isLessThanOrEqualTo(heap / 20);
            String large = "x".repeat(3_000_000);
            assertThat(member.call(a.address, large, true)).isEqualTo(Station.reply("re: " + large));
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
        a.awaitNoStreams();
        assertThat(a.bytesHeld()).isZero();
    }

    @Test
    void aMessageThatCanNeverBeHeldIsRefusedByItsLength() throws Exception {
        var a = stations.open(at("127.0.0.1", 0), Duration.ofSeconds(30), 128 << 20);
        try (var client = new Socket(a.address.getAddress(), a.address.getPort())) {
            client.getOutputStream().write(HexFormat.of().parseHex("01000000" + "00"));

            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
        a.awaitNoStreams();
        assertThat(a.count(STREAMS_REFUSED_NO_MEMORY)).isEqualTo(1);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void floodFromOneAddressDoesNotLockOutOthers() throws Exception {
        var a = stations.open("127.0.0.1");
        var other = stations.open("127.0.0.2");
        var flood = new ArrayList<Socket>();
        try {
            for (int i = 0; i < SocketTransport.MAX_INBOUND_STREAMS; i++) {
                flood.add(connect(a.address, "127.0.0.9"));
            }
            a.awaitCount(
                    STREAMS_REFUSED_TOO_MANY,
                    SocketTransport.MAX_INBOUND_STREAMS - SocketTransport.MAX_STREAMS_PER_ADDRESS);
            a.awaitStreams(SocketTransport.MAX_STREAMS_PER_ADDRESS);
            assertThat(other.call(a.address, "room", true)).isEqualTo(Station.reply("re: room"));
        } finally {
            for (Socket client : flood) {
                client.close();
            }
        }
        a.awaitNoStreams();
    }

    private static Socket connect(InetSocketAddress to, String from) throws IOException {
        return new Socket(to.getAddress(), to.getPort(), InetAddress.getByName(from), 0);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void floodFromManyAddressesIsEvictedForAMember() throws Exception {
        var a = stations.open("127.0.0.1");
        var flood = new ArrayList<Socket>();
        try {
            for (int i = 0; i < SocketTransport.MAX_INBOUND_STREAMS + 40; i++) {
                flood.add(connect(a.address, "127.0.0." + (9 + i % 8)));
            }
            a.awaitCount(STREAMS_REFUSED_TOO_MANY, 40);
            a.awaitStreams(SocketTransport.MAX_INBOUND_STREAMS);
            assertThat(a.call(a.address, "room", true)).isEqualTo(Station.reply("re: room"));
        } finally {
            for (Socket client : flood) {
                client.close();
            }
        }
        a.awaitNoStreams();
    }
}
