package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.OTHER;
import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.node.packet.path.TwoNodes.WEST_TO_EAST;
import static io.dunlin.testkit.Frames.bytes;
import static io.dunlin.testkit.Frames.concat;
import static io.dunlin.testkit.Frames.macOf;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.EspOpen;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.node.FlowFilter;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ecn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BundlesTest {
    /** ESP, UDP, VXLAN, Ethernet, IP and UDP around a payload whose length is a multiple of four. */
    private static final int OVERHEAD = 92;

    private final BundlingNodes nodes = new BundlingNodes();

    @AfterEach
    void close() {
        nodes.close();
    }

    private static byte[] packet(int port, int bytes) {
        return Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                .carrying(Transport.udp(port, 2000, payload(bytes)))
                .bytes();
    }

    private static byte[] ipv6(int port, int bytes) {
        return Ipv6Packet.of("fd00::2", "fd00::3")
                .carrying(Transport.udp(port, 2000, payload(bytes)))
                .bytes();
    }

    /** Returns packets of different flows. */
    private static List<byte[]> packets(int... sizes) {
        return IntStream.range(0, sizes.length)
                .mapToObj(i -> packet(1 + i, sizes[i]))
                .toList();
    }

    private static List<byte[]> packetsOf(int count, int size) {
        return packets(IntStream.range(0, count).map(_ -> size).toArray());
    }

    private static byte[] entry(int vni, byte[] packet) {
        String from = packet[0] >>> 4 == 4 ? "10.0.0.2" : "fd00::2";
        String to = packet[0] >>> 4 == 4 ? "10.0.0.3" : "fd00::3";
        byte[] vxlan = Frames.vxlan(vni, Frames.ethernet(macOf(to), macOf(from), packet));
        return concat(bytes(vxlan.length >> 8, vxlan.length & 0xff), vxlan);
    }

    private static List<Integer> lengths(List<byte[]> datagrams) {
        return datagrams.stream().map(datagram -> datagram.length).toList();
    }

    private static byte[] opened(byte[] datagram) {
        Memory memory = Memory.of(datagram.clone());
        try (var open = new EspOpen(Associations.inbound(WEST_TO_EAST), Associations.jdk())) {
            return memory.toArray(EspHeader.LENGTH, open.open(memory, 0, datagram.length, 253));
        }
    }

    @Test
    void theEntriesAreCutIntoFullPayloads() {
        List<byte[]> packets = List.of(packet(1, 600), ipv6(2, 600), packet(3, 10));
        byte[] stream = concat(entry(VNI, packets.get(0)), entry(VNI, packets.get(1)), entry(VNI, packets.get(2)));

        List<byte[]> datagrams = nodes.send(packets);

        assertThat(datagrams).hasSize(2);
        assertThat(datagrams.getFirst()).as("1,280 bytes over IPv6").hasSize(1232);
        assertThat(opened(datagrams.get(0))).isEqualTo(concat(bytes(0, 0), Arrays.copyOf(stream, 1196)));
        assertThat(opened(datagrams.get(1)))
                .isEqualTo(concat(bytes(0, 128), Arrays.copyOfRange(stream, 1196, stream.length)));
        assertThat(nodes.deliver(datagrams)).containsExactlyElementsOf(packets);
    }

    @Test
    void theCountersTellPacketsFromDatagrams() {
        List<byte[]> datagrams = nodes.send(packetsOf(10, 200));
        var _ = nodes.deliver(datagrams);

        long bytes = datagrams.stream().mapToLong(datagram -> datagram.length).sum();
        assertThat(nodes.west.counters.counts())
                .containsEntry(Counter.BUNDLED_SENT_PACKETS, 10L)
                .containsEntry(Counter.ESP_SEALED, 3L)
                .containsEntry(Counter.UNDERLAY_SENT_PACKETS, 3L)
                .containsEntry(Counter.UNDERLAY_SENT_BYTES, bytes);
        assertThat(nodes.west.count(Counter.SEGMENTS_CUT)).isZero();
        assertThat(nodes.west.device("web").traffic().sentPackets()).isEqualTo(10);
        assertThat(nodes.east.counters.counts())
                .containsEntry(Counter.UNDERLAY_RECEIVED_PACKETS, 3L)
                .containsEntry(Counter.ESP_OPENED, 3L)
                .containsEntry(Counter.BUNDLED_RECEIVED_PACKETS, 10L)
                .containsEntry(Counter.DEVICE_SENT_PACKETS, 10L);
    }

    @Test
    void fullBundlesHaveThePathsMtuVerifiedAsLargePacketsDo() {
        IpAddress peer = nodes.eastHost.address();
        var _ = nodes.send(packetsOf(3, 100));
        assertThat(nodes.west.mtus.drainMarked()).rejects(peer);

        var _ = nodes.send(packetsOf(10, 100));
        assertThat(nodes.west.mtus.drainMarked()).accepts(peer);
    }

    @Test
    void packetsThatWouldGainLittleAreSentAsTheyAre() {
        assertThat(lengths(nodes.send(packets(100)))).containsExactly(100 + OVERHEAD);
        assertThat(lengths(nodes.send(packets(800, 900)))).containsExactly(800 + OVERHEAD, 900 + OVERHEAD);
        var stream = new ArrayList<>(packetsOf(30, 1380));
        stream.addAll(packets(0, 0, 0));
        assertThat(nodes.send(stream)).hasSize(33);
        assertThat(nodes.west.count(Counter.BUNDLED_SENT_PACKETS)).isZero();
    }

    @Test
    void aPeerThatHasNotAnnouncedBundlesGetsNeitherThemNorPadding() {
        nodes.sendWith(nodes.westToEast, false);

        assertThat(lengths(nodes.send(packets(100, 200, 0)))).containsExactly(100 + OVERHEAD, 200 + OVERHEAD, OVERHEAD);
    }

    @Test
    void aBundleFitsThePathAndExceeds1280BytesOnlyIfAPacketDoes() {
        assertThat(lengths(nodes.send(packets(1380, 100, 100, 100)))).containsExactly(1472, 488);

        nodes.west.mtus.replace(Map.of(nodes.eastHost.address(), 1000));
        assertThat(lengths(nodes.send(packetsOf(20, 100)))).startsWith(972, 972).hasSize(4);
    }

    @Test
    void onlyTheFlowsOfOneSourcePortShareABundle() {
        nodes.lanes = flow -> flow & Integer.MAX_VALUE;
        List<byte[]> packets = List.of(packet(1, 10), packet(2, 20), packet(1, 30));

        List<byte[]> datagrams = nodes.send(packets);

        assertThat(nodes.deliver(datagrams.subList(0, 1))).containsExactly(packets.get(0), packets.get(2));
        assertThat(nodes.deliver(datagrams.subList(1, 2))).containsExactly(packets.get(1));
    }

    @Test
    void networksShareABundleAndStayApart() throws IOException {
        nodes.write("web", packets(10));
        nodes.write("red", packets(20));
        PathFixture west = nodes.west;
        west.outbound.gather(west.device("web"), VNI, west.table, null, 0);
        west.outbound.gather(west.device("red"), OTHER, west.table, null, 0);
        west.outbound.sendGathered(west.table, 0);

        assertThat(nodes.eastHost.waiting()).isOne();
        assertThat(nodes.deliver(List.of())).containsExactlyElementsOf(packets(10));
        assertThat(nodes.east.arrived("blue")).containsExactlyElementsOf(packets(20));
        assertThat(west.device("red").traffic().sentBytes()).isEqualTo(48);
    }

    private static byte[] withEcn(int ecn) {
        byte[] packet = ipv6(1, 500);
        packet[1] = (byte) (ecn << 4);
        return packet;
    }

    @Test
    void aBundleHasItsPacketsEcnField() {
        List<byte[]> packets = List.of(withEcn(0), withEcn(0), withEcn(Ecn.ECT_0), withEcn(Ecn.ECT_0));

        assertThat(nodes.deliver(nodes.send(packets))).containsExactlyElementsOf(packets);
        assertThat(nodes.sentMarks).containsExactly(0, Ecn.ECT_0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aCongestionMarkReachesEachPacketOfItsDatagram(int marked) {
        nodes.marks = index -> index == marked ? Ecn.CE : Ecn.ECT_0;

        List<byte[]> arrived = nodes.deliver(nodes.send(Collections.nCopies(4, withEcn(Ecn.ECT_0))));

        byte[] first = withEcn(marked == 0 ? Ecn.CE : Ecn.ECT_0);
        assertThat(arrived).containsExactly(first, first, withEcn(Ecn.CE), withEcn(marked == 1 ? Ecn.CE : Ecn.ECT_0));
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 300, 1360})
    void randomBatchesArriveUnchangedInOrderAndInFewerBytes(int maxSize) {
        var random = new Random(maxSize);
        int sequence = 0;
        for (int round = 0; round < 40; round++) {
            var packets = new ArrayList<byte[]>();
            for (int count = 1 + random.nextInt(70); count > 0; count--) {
                int size = random.nextInt(maxSize + 1);
                packets.add(random.nextBoolean() ? packet(count, size) : ipv6(count, size));
            }

            List<byte[]> datagrams = nodes.send(packets);

            for (byte[] datagram : datagrams) {
                assertThat(datagram.length).isLessThanOrEqualTo(1500 - 28);
                assertThat(ByteBuffer.wrap(datagram).getInt(4)).isEqualTo(++sequence);
            }
            assertThat(datagrams.stream().mapToInt(datagram -> datagram.length).sum())
                    .isLessThanOrEqualTo(packets.stream()
                            .mapToInt(packet -> packet.length + 67)
                            .sum());
            assertThat(nodes.deliver(datagrams)).containsExactlyElementsOf(packets);
        }
        assertThat(nodes.east.counters.drops()).isEmpty();
    }

    @Test
    void anEntryCanBeSplitAtEachByte() {
        for (int size = 1080; size <= 1150; size++) {
            List<byte[]> packets = packets(size, 0, 0);
            assertThat(nodes.deliver(nodes.send(packets))).containsExactlyElementsOf(packets);
        }
        assertThat(nodes.east.count(Counter.BUNDLED_RECEIVED_PACKETS)).isEqualTo(3 * 71);
    }

    @Test
    void morePacketsThanABatchHoldsKeepTheirOrderAmongOrdinaryDatagrams() {
        var packets = new ArrayList<byte[]>();
        var datagrams = new ArrayList<byte[]>();
        for (int round = 0; round < 20; round++) {
            List<byte[]> batch = round % 2 == 0 ? packets(round) : packetsOf(60, round);
            packets.addAll(batch);
            datagrams.addAll(nodes.send(batch));
        }
        assertThat(datagrams.size()).isLessThan(nodes.east.inboundBatch.slots());
        assertThat(packets.size()).isGreaterThan(3 * nodes.east.inboundBatch.capacity());

        assertThat(nodes.deliver(datagrams)).containsExactlyElementsOf(packets);
    }

    @Test
    void reorderedAndRepeatedDatagramsLoseAndRepeatNoPacket() {
        var random = new Random(1);
        for (int round = 0; round < 20; round++) {
            List<byte[]> packets = packetsOf(30, 300 + 10 * round);
            var datagrams = new ArrayList<>(nodes.send(packets));
            datagrams.add(datagrams.get(3));
            Collections.shuffle(datagrams, random);

            assertThat(nodes.deliver(datagrams)).containsExactlyInAnyOrderElementsOf(packets);
        }
        assertThat(nodes.east.counters.drops()).isEqualTo(Map.of(DropReason.ESP_REPLAYED, 20L));
    }

    @Test
    void aLostDatagramTakesOnlyThePacketsThatItTouches() {
        List<byte[]> packets = packetsOf(6, 448); // An entry has 500 bytes.
        for (int round = 0; round < 20; round++) {
            List<byte[]> datagrams = nodes.send(packets);

            assertThat(nodes.deliver(List.of(datagrams.get(0), datagrams.get(2))))
                    .containsExactly(packets.get(0), packets.get(1), packets.get(5));
        }
        assertThat(nodes.deliver(nodes.send(packets))).containsExactlyElementsOf(packets);
        // Two pieces of each round stay, and fifteen of them are still kept.
        assertThat(nodes.east.counters.drops()).isEqualTo(Map.of(DropReason.BUNDLE_INCOMPLETE, 25L));
    }

    @Test
    void eachPacketOfABundlePassesEveryCheck() {
        byte[] good = packet(1, 10);
        byte[] spoofed = Ipv4Packet.of("10.0.0.77", "10.0.0.3")
                .carrying(Transport.udp(1, 2000, payload(10)))
                .bytes();
        byte[] damaged = Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                .carrying(Transport.udp(1, 2000, payload(10)))
                .checksum(1)
                .bytes();
        byte[] bundle = concat(
                bytes(0, 0),
                entry(VNI, good),
                entry(VNI, spoofed),
                entry(99, good),
                entry(VNI, damaged),
                entry(VNI, good));

        assertThat(nodes.deliver(List.of(nodes.sealed(bundle)))).containsExactly(good, good);
        assertThat(nodes.east.counters.drops())
                .isEqualTo(Map.of(
                        DropReason.SPOOFED_SOURCE, 1L, DropReason.UNKNOWN_VNI, 1L, DropReason.IPV4_CHECKSUM, 1L));
    }

    @Test
    void aReplyToOnePacketOfABundleLeavesTheNextIntact() {
        nodes.east.network(VNI, 200, true);
        List<byte[]> packets = List.of(packet(1, 300), packet(2, 10));

        assertThat(nodes.deliver(nodes.send(packets))).containsExactly(packets.get(1));

        nodes.west.receive();
        assertThat(nodes.west.arrived("web"))
                .singleElement()
                .satisfies(error ->
                        assertThat(error[20]).as("destination unreachable").isEqualTo((byte) 3));
    }

    @Test
    void aMalformedBundleIsDroppedWhole() {
        byte[] good = entry(VNI, packet(1, 10));
        List<byte[]> payloads = List.of(
                bytes(),
                bytes(0, 0),
                bytes(0, 2, 0),
                concat(bytes(5, 222), new byte[1502]),
                concat(bytes(0, 0), good, bytes(0, 21), new byte[21]),
                concat(bytes(0, 0), good, bytes(5, 221)));

        assertThat(nodes.deliver(payloads.stream().map(nodes::sealed).toList())).isEmpty();
        assertThat(nodes.east.counters.drops()).isEqualTo(Map.of(DropReason.ESP_MALFORMED, 6L));
    }

    @Test
    void piecesThatDoNotAddUpAreDropped() {
        byte[] good = entry(VNI, packet(1, 10));
        byte[] start = nodes.sealed(concat(bytes(0, 0), Arrays.copyOf(good, 10)));
        byte[] end = nodes.sealed(concat(bytes(0, good.length - 11), Arrays.copyOfRange(good, 11, good.length), good));

        assertThat(nodes.deliver(List.of(start, end))).containsExactly(packet(1, 10));
        assertThat(nodes.east.counters.drops()).isEqualTo(Map.of(DropReason.ESP_MALFORMED, 1L));
    }

    @Test
    void packetsThatCannotBeSentAreEachDroppedAndNotCharged() {
        nodes.sendWith(Associations.outbound(WEST_TO_EAST, 1), true);
        assertThat(nodes.send(packetsOf(10, 200))).isEmpty();
        assertThat(nodes.send(packetsOf(2, 1300))).isEmpty();

        nodes.sendWith(nodes.westToEast, true);
        nodes.eastHost.close();
        var _ = nodes.send(packetsOf(5, 200));

        assertThat(nodes.west.counters.drops())
                .isEqualTo(Map.of(DropReason.SECURITY_ASSOCIATION_USED_UP, 12L, DropReason.UNDERLAY_UNREACHABLE, 5L));
        assertThat(nodes.west.device("web").traffic().sentPackets()).isZero();
    }

    @Test
    void aTraceHasOneLineForEachPacket() throws IOException {
        var lines = new ArrayList<String>();
        var trace = new PacketTrace(new PacketTrace.Lines(100, FlowFilter.ALL, lines::add, new StandIns()), 256);
        nodes.write("web", packets(10, 20));

        nodes.west.outbound.run(nodes.west.device("web"), VNI, nodes.west.table, trace, 0);
        nodes.east.inbound.run(nodes.east.table, trace, 0);

        assertThat(lines).hasSize(4);
        assertThat(lines.subList(0, 2)).allMatch(line -> line.endsWith("sent in a bundle"));
        assertThat(lines.get(3)).contains("192.0.2.1", "10.0.0.2", "unpacked from ESP", "endpoint on db", "sent 48 B");
    }
}
