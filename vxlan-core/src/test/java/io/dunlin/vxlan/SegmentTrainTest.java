package io.dunlin.vxlan;

import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Checksum;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.internal.GroCoalescer;
import io.dunlin.vxlan.internal.HeaderRun;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks {@link GroCoalescer#addTrain} against the stages that it bypasses. */
class SegmentTrainTest {
    private static final int BEFORE_IP = 22;
    private static final int ODD_ONE = 3;

    enum Kind {
        IPV4_TCP,
        IPV4_UDP,
        IPV6_TCP,
        IPV6_UDP
    }

    private int inTrains;

    /** Returns the k-th datagram. Identifications and sequence numbers wrap around within the first few. */
    private static byte[] datagram(Kind kind, int k, int bytes) {
        int sequence = (k - 4) * bytes;
        Transport transport = kind == Kind.IPV4_UDP || kind == Kind.IPV6_UDP
                ? Transport.udp(1, 2, payload(bytes))
                : Transport.tcp(1, 2, Transport.ACK, Frames.bytes(1, 1, 8, 10, 0, 0, 0, 1, 0, 0, 0, 2), payload(bytes))
                        .with(4, sequence >>> 24)
                        .with(5, sequence >>> 16)
                        .with(6, sequence >>> 8)
                        .with(7, sequence);
        byte[] packet;
        if (kind == Kind.IPV6_TCP || kind == Kind.IPV6_UDP) {
            packet = Ipv6Packet.of("fd00::3", "fd00::2").carrying(transport).bytes();
        } else {
            packet = Ipv4Packet.of("10.0.0.3", "10.0.0.2")
                    .flagsAndOffset(kind == Kind.IPV4_TCP ? 0x4000 : 0)
                    .carrying(transport)
                    .bytes();
            identify(packet, 0, k - 4);
        }
        return Frames.vxlan(1, Frames.ethernet(2, 4, packet));
    }

    private static void identify(byte[] bytes, int ip, int identification) {
        ByteBuffer.wrap(bytes).putShort(ip + 4, (short) identification).putShort(ip + 10, (short) 0);
        ByteBuffer.wrap(bytes).putShort(ip + 10, (short) Checksum.of(Arrays.copyOfRange(bytes, ip, ip + 20)));
    }

    private static List<byte[]> train(Kind kind, int count, int bytes) {
        return IntStream.range(0, count).mapToObj(k -> datagram(kind, k, bytes)).toList();
    }

    /** Returns the outcome for each datagram. A datagram that does not continue the run is left unchanged. */
    private List<String> join(List<byte[]> datagrams, Consumer<PacketBatch> arrival, boolean byTrains) {
        try (var batch = new PacketBatch(datagrams.size(), 2048)) {
            for (byte[] datagram : datagrams) {
                batch.memory().put(batch.nextStart(), datagram);
                batch.append(datagram.length);
            }
            arrival.accept(batch);
            var run = new HeaderRun();
            var coalescer = new GroCoalescer(batch.capacity());
            batch.strip(0, BEFORE_IP);
            IpCheck.check(batch, 0);
            run.begin(batch, 0);
            coalescer.add(batch, 0, 1);
            for (int i = 1; i < batch.count(); ) {
                int next = i + 1;
                if (!batch.isDropped(i) && run.goesOn(batch, i)) {
                    coalescer.addRepeating(batch, i, 1);
                    next = byTrains ? coalescer.addTrain(batch, i) : next;
                }
                inTrains += next - i - 1;
                i = next;
            }
            coalescer.finish(batch);
            return IntStream.range(0, batch.count())
                    .mapToObj(i -> batch.next(i) + " of " + coalescer.joinedSegments() + ": "
                            + HexFormat.of().formatHex(batch.memory().toArray(batch.start(i), batch.length(i))))
                    .toList();
        }
    }

    private void assertSame(List<byte[]> datagrams, Consumer<PacketBatch> arrival) {
        assertThat(join(datagrams, arrival, true)).isEqualTo(join(datagrams, arrival, false));
    }

    private static void sealed(PacketBatch batch) {
        IntStream.range(0, batch.count()).forEach(batch::setOpened);
    }

    @ParameterizedTest
    @EnumSource
    void coalescesUpToTheLimitsOfAGroPacket(Kind kind) {
        assertSame(train(kind, 200, 7), _ -> {});
        assertSame(train(kind, 100, 1398), _ -> {});
        assertThat(inTrains).isGreaterThan(280);
    }

    /** Uses an encrypted packet, in which no checksum can mask a field that the comparison omits. */
    @ParameterizedTest
    @EnumSource
    void noChangedBitGoesUnnoticed(Kind kind) {
        for (int bit = 0; bit < 8 * datagram(kind, 0, 5).length; bit++) {
            List<byte[]> datagrams = train(kind, 6, 5);
            datagrams.get(ODD_ONE)[bit / 8] ^= (byte) (1 << bit % 8);
            assertSame(datagrams, _ -> {});
            assertSame(datagrams, SegmentTrainTest::sealed);
        }
    }

    @Test
    void excludesADatagramThatArrivedDifferently() {
        List<byte[]> datagrams = train(Kind.IPV4_TCP, 6, 5);
        assertSame(datagrams, batch -> batch.setPeer(ODD_ONE, 0, 1));
        assertSame(datagrams, batch -> batch.setPeer(ODD_ONE, 1, 0));
        assertSame(datagrams, batch -> batch.setOpened(ODD_ONE));
        assertSame(datagrams, batch -> batch.setEcn(ODD_ONE, 3));
        assertSame(datagrams, batch -> batch.resize(ODD_ONE, 9));
        assertSame(datagrams, batch -> batch.drop(ODD_ONE, DropReason.ESP_REPLAYED));
    }

    @Test
    void datagramsKeepASignificantIdAndAMissingChecksum() {
        List<byte[]> datagrams = train(Kind.IPV4_UDP, 6, 5);
        identify(datagrams.get(ODD_ONE), BEFORE_IP, 77);
        assertSame(datagrams, _ -> {});
        datagrams = train(Kind.IPV4_UDP, 6, 5);
        ByteBuffer.wrap(datagrams.get(ODD_ONE)).putShort(BEFORE_IP + 26, (short) 0);
        assertSame(datagrams, SegmentTrainTest::sealed);
    }
}
