package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.io.internal.KernelRelease;
import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a UDP_SEGMENT message reaches the receiver as separate datagrams. Loopback carries a message unsegmented.
 * A socket with UDP_GRO receives it in one slot, so its slot count equals the message count. For a socket without
 * UDP_GRO, the kernel segments the message.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "makes Linux's system calls")
class UdpOffloadsTest extends OffloadSockets {
    private static final int MAX_DATAGRAMS = KernelRelease.here().maxDatagrams();

    // ---- grouping datagrams into messages

    @Test
    void datagramsOfOneSizeAndOnePeerAreOneMessage() throws IOException {
        assertThat(messagesOf(1000, 1000, 1000, 1000)).isOne();
    }

    @Test
    void aShorterDatagramEndsAMessage() throws IOException {
        assertThat(messagesOf(1000, 1000, 1000, 500, 1000, 1000)).isEqualTo(2);
        assertThat(messagesOf(1000, 999, 999, 998)).isEqualTo(2);
    }

    @Test
    void aLongerDatagramBeginsAMessage() throws IOException {
        assertThat(messagesOf(500, 1000)).isEqualTo(2);
    }

    @Test
    void aMessageHasAsManyDatagramsAsTheKernelTakes() throws IOException {
        var sizes = new int[MAX_DATAGRAMS];
        Arrays.fill(sizes, 100);
        assertThat(messagesOf(sizes)).isOne();
        sizes = new int[MAX_DATAGRAMS + 1];
        Arrays.fill(sizes, 100);
        assertThat(messagesOf(sizes)).isEqualTo(2);
    }

    @Test
    void aMessageHasNoMoreBytesThanOneDatagramMayHave() throws IOException {
        var sizes = new int[45];
        Arrays.fill(sizes, 1472); // 66,240 bytes; 44 of them are 64,768
        assertThat(messagesOf(sizes)).isEqualTo(2);
        assertThat(messagesOf(MAX_PAYLOAD)).isOne();
        int half = MAX_PAYLOAD / 2;
        messagesOf(half + 1, half); // one message, but too long for loopback to carry unsegmented
        assertThat(messagesOf(half + 1, half + 1)).isEqualTo(2);
    }

    @Test
    void datagramsOfOneByteArriveOneByOne() throws IOException {
        var sizes = new int[64];
        Arrays.fill(sizes, 1);
        assertThat(messagesOf(sizes)).isOne();
    }

    /** UDP_SEGMENT cannot produce an empty datagram. */
    @Test
    void anEmptyDatagramIsAMessageOfItsOwn() throws IOException {
        assertThat(messagesOf(0, 0, 0)).isEqualTo(3);
        assertThat(messagesOf(100, 100, 0, 100)).isEqualTo(3);
    }

    @Test
    void eachPeerGetsOneMessageEvenIfItsDatagramsAreNotNeighbors() throws IOException {
        for (int i = 0; i < 6; i++) {
            append(i % 3 == 2 ? THREE : TWO, 0, 300);
        }
        sender.send(sent, 0, sent.count());
        assertThat(arrived(groSocket, 4))
                .containsExactly(expected.get(0), expected.get(1), expected.get(3), expected.get(4));
        assertThat(messages).isOne();
        assertThat(arrived(plain, 2)).containsExactly(expected.get(2), expected.get(5));
    }

    /** The flows use different sockets, and therefore different source ports. */
    @Test
    void flowsOfOtherSocketsAreMessagesOfTheirOwn() throws IOException {
        for (int i = 0; i < 8; i++) {
            append(TWO, i % 4, 300);
        }
        sender.send(sent, 0, sent.count());
        assertThat(arrived(groSocket, 8)).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(messages).isEqualTo(4);
    }

    @Test
    void droppedPacketsAreLeftOutOfAMessage() throws IOException {
        for (int i = 0; i < 5; i++) {
            append(TWO, 0, 300);
        }
        sent.drop(2, DropReason.MARTIAN);
        expected.remove(2);
        sender.send(sent, 0, sent.count());
        assertThat(arrived(groSocket, 4)).containsExactlyElementsOf(expected);
        assertThat(messages).isOne();
    }

    /**
     * Sends datagrams of the given sizes, checks that they arrive in order, and returns the number of messages used.
     */
    private int messagesOf(int... sizes) throws IOException {
        sent.clear();
        expected.clear();
        for (int size : sizes) {
            append(TWO, 0, size);
        }
        sender.send(sent, 0, sent.count());
        assertThat(arrived(groSocket, sizes.length)).containsExactlyElementsOf(expected);
        return messages;
    }

    // ---- segmented GSO packets

    @Test
    void aSegmentedGsoPacketIsOneMessage() throws IOException {
        appendSegmented(TWO, 0, 104, 1346, 40 * 1346 + 17);
        sender.send(sent, 0, 1);
        assertThat(arrived(groSocket, 41)).containsExactlyElementsOf(expected);
        assertThat(messages).isOne();
        assertThat(received.length(0)).isEqualTo(1450);
        assertThat(received.length(40)).as("the odd last").isEqualTo(104 + 17);
        for (int i = 0; i < 41; i++) {
            assertThat(Packets.peer(received, i)).isEqualTo(ONE);
        }
    }

    @Test
    void aSocketWithoutGroReceivesTheSegments() throws IOException {
        var address = new InetSocketAddress("127.0.21.4", sender.localAddress().getPort());
        try (var program = new DatagramSocket(address)) {
            program.setSoTimeout(10_000);
            appendSegmented(IpAddress.parse("127.0.21.4"), 0, 104, 1346, 20 * 1346 + 17);
            sender.send(sent, 0, 1);
            for (byte[] segment : expected) {
                var datagram = new DatagramPacket(new byte[2000], 2000);
                program.receive(datagram);
                assertThat(Arrays.copyOf(datagram.getData(), datagram.getLength()))
                        .isEqualTo(segment);
            }
        }
    }

    @Test
    void contiguousSegmentsAreOneMessage() throws IOException {
        appendContiguous(TWO, 0, 1472, 43 * 1472 + 100);
        sender.send(sent, 0, sent.count());
        assertThat(arrived(groSocket, 44)).containsExactlyElementsOf(expected);
        assertThat(messages).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {45, 64, 65, 100, 128})
    void contiguousSegmentsSpanningSeveralMessagesAllArrive(int segments) throws IOException {
        appendContiguous(TWO, 0, 400 + segments, (segments - 1) * (400 + segments) + 3);
        append(TWO, 0, 77);
        appendSegmented(TWO, 0, 62, 1398, 10 * 1398);
        sender.send(sent, 0, sent.count());
        assertThat(arrived(groSocket, segments + 11)).containsExactlyElementsOf(expected);
    }

    @Test
    void withoutOffloadsContiguousSegmentsAreSentIndividually() throws IOException {
        appendContiguous(ONE, 0, 1000, 9 * 1000 + 1);
        plain.send(sent, 0, sent.count());
        assertThat(arrived(sender, 10)).containsExactlyElementsOf(expected);
    }

    /** The same address with an explicit peer port is a different destination. */
    @Test
    void usesAnExplicitPeerPort() throws IOException {
        try (var other = LinuxUdpSocket.open(TWO, 0)) {
            append(TWO, 0, 100);
            byte[] toOther = content(0, 100);
            int index = Packets.append(sent, TWO, toOther);
            sent.setPeerPort(index, other.localAddress().getPort());
            append(TWO, 0, 100);
            sender.send(sent, 0, sent.count());
            assertThat(arrived(groSocket, 2)).containsExactlyElementsOf(expected);
            assertThat(arrived(other, 1)).containsExactly(toOther);
        }
    }

    @Test
    void aGsoPacketSpanningSeveralMessagesLosesNothing() throws IOException {
        appendSegmented(TWO, 0, 104, 400, 128 * 400); // 128 segments, 64,512 bytes with their heads
        appendSegmented(TWO, 0, 104, 1346, 48 * 1346); // 48 segments, 69,600 bytes
        append(TWO, 0, 1450);
        sender.send(sent, 0, 3);
        assertThat(arrived(groSocket, 128 + 48 + 1)).containsExactlyElementsOf(expected);
        assertThat(messages)
                .as("the 128; then 45, and 3 with the one behind them")
                .isEqualTo(128 / MAX_DATAGRAMS + 2);
    }

    /** Each segment needs two iovecs, so one call holds 1,024 segments and the next segment forces a flush. */
    @ParameterizedTest
    @ValueSource(ints = {1023, 1024, 1025, 2100})
    void segmentsBeyondTheIovecLimitUseSeveralCalls(int segments) throws IOException {
        int left = segments;
        while (left > 0) {
            int count = Math.min(left, 64);
            appendSegmented(TWO, 0, 60, 40, count * 40);
            left -= count;
        }
        sender.send(sent, 0, sent.count());
        assertThat(arrived(groSocket, segments)).containsExactlyElementsOf(expected);
        assertThat(messages).isEqualTo(Math.ceilDiv(segments, MAX_DATAGRAMS));
    }

    @Test
    void messagesBeyondTheCallLimitUseSeveralCalls() throws IOException {
        for (int size = 1; size <= 200; size++) {
            append(TWO, 0, size); // increasing sizes, so that no two share a message
        }
        sender.send(sent, 0, 200);
        assertThat(arrived(groSocket, 200)).containsExactlyElementsOf(expected);
        assertThat(messages).isEqualTo(200);
    }

    // ---- random traffic

    /**
     * For any sequence of sizes, peers and flows, each flow keeps its order and no datagram is lost, duplicated or
     * changed.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void preservesTheOrderAndContentOfEachFlow(long seed) throws IOException {
        var random = new Random(seed);
        int[] sizes = {0, 1, 2, 7, 100, 500, 1450, 1450, 1450, 1450, 9000, MAX_PAYLOAD};
        for (int round = 0; round < 30; round++) {
            sent.clear();
            expected.clear();
            int toJoining = 0;
            int bytes = 0;
            while (expected.size() < 150 && bytes < 60_000) {
                int flow = random.nextInt(6);
                var peer = flow % 2 == 0 ? TWO : THREE;
                int before = expected.size();
                if (random.nextInt(8) == 0) {
                    int size = 1 + random.nextInt(1400);
                    int payload = 1 + random.nextInt(Math.min(60_000, size * PacketBatch.MAX_SEGMENTS));
                    appendSegmented(peer, flow, 46 + random.nextInt(140), size, payload);
                } else {
                    int size = sizes[random.nextInt(sizes.length)];
                    for (int run = random.nextInt(5); run >= 0; run--) {
                        append(peer, flow, size);
                    }
                }
                var added = expected.subList(before, expected.size());
                bytes += added.stream().mapToInt(each -> each.length).sum();
                toJoining += flow % 2 == 0 ? added.size() : 0;
            }
            sender.send(sent, 0, sent.count());
            var arrived = new ArrayList<>(arrived(groSocket, toJoining));
            arrived.addAll(arrived(plain, expected.size() - toJoining));
            var flows = byFlow(arrived);
            byFlow(expected)
                    .forEach((flow, datagrams) -> assertThat(flows.get(flow))
                            .as("seed %d, flow %d", seed, flow)
                            .containsExactlyElementsOf(datagrams));
            assertThat(arrived).hasSameSizeAs(expected);
        }
    }

    /** Groups datagrams by the flow number in their first byte. Empty datagrams form their own group. */
    private static Map<Integer, List<byte[]>> byFlow(List<byte[]> datagrams) {
        return datagrams.stream()
                .collect(Collectors.groupingBy(datagram -> datagram.length == 0 ? -1 : datagram[0] & 7));
    }

    // ---- without offloads

    @Test
    void withoutOffloadsEachDatagramIsAMessage() throws IOException {
        assertThat(sender.kind()).isEqualTo("linux (UDP_SEGMENT, UDP_GRO)");
        assertThat(plain.kind()).isEqualTo("linux (sendmmsg; no UDP_SEGMENT, no UDP_GRO)");
        append(TWO, 0, 300);
        append(TWO, 0, 300);
        appendSegmented(TWO, 0, 100, 200, 1000);
        plain.send(sent, 0, 3);
        assertThat(arrived(groSocket, 7)).containsExactlyElementsOf(expected);
        assertThat(messages).isEqualTo(7);
        assertThat(Packets.peer(received, 6)).isEqualTo(THREE);
    }

    // ---- receiving

    @Test
    void aGroMessageLargerThanItsSlotIsTruncated() throws IOException {
        for (int i = 0; i < 4; i++) {
            append(TWO, 0, 300);
        }
        sender.send(sent, 0, 4);
        try (var small = new PacketBatch(4, 700)) {
            Packets.receive(groSocket, groSocket::receive, small, 3);
            assertThat(small.slotsUsed()).isOne();
            assertThat(Packets.bytes(small, 0)).isEqualTo(expected.get(0));
            assertThat(Packets.bytes(small, 1)).isEqualTo(expected.get(1));
            assertThat(small.isDropped(1)).isFalse();
            assertThat(small.dropReason(2)).isEqualTo(DropReason.DATAGRAM_TRUNCATED);
        }
    }

    /** More datagrams are queued than a batch can hold, so the rest must stay in the socket. */
    @Test
    void aFloodOfGroMessagesDoesNotOverflowABatch() throws IOException {
        for (int i = 0; i < 200; i++) {
            append(TWO, 0, 1 + i / 50);
        }
        for (int i = 0; i < 25; i++) {
            sender.send(sent, 0, 200);
        }
        try (var small = new PacketBatch(64, 65_535, 64 + PacketBatch.MAX_SEGMENTS)) {
            int taken = 0;
            while (taken < 5000) {
                small.clear();
                Packets.receive(groSocket, groSocket::receive, small, 1);
                for (int i = 0; i < small.count(); i++) {
                    assertThat(Packets.bytes(small, i)).isEqualTo(expected.get((taken + i) % 200));
                }
                taken += small.count();
            }
            assertThat(taken).isEqualTo(5000);
        }
    }

    @Test
    void ipv6IsNoDifferent() throws IOException {
        try (var ipv6 = LinuxUdpSocket.open(IPV6, 0)) {
            for (int i = 0; i < 5; i++) {
                append(IPV6, 0, 1400);
            }
            append(IPV6, 0, 7);
            appendSegmented(IPV6, 0, 104, 1346, 30 * 1346 + 5);
            ipv6.send(sent, 0, sent.count());
            assertThat(arrived(ipv6, 6 + 31)).containsExactlyElementsOf(expected);
            assertThat(messages).isEqualTo(2);
            assertThat(Packets.peer(received, 36)).isEqualTo(IPV6);
        }
    }
}
