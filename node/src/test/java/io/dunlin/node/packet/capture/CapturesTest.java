package io.dunlin.node.packet.capture;

import static io.dunlin.node.packet.capture.Pcapng.hex;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.dunlin.node.CaptureOptions;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.internal.GroCoalescer;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests captures on the test's thread, which stands in for two workers. */
@Timeout(60)
class CapturesTest {
    private static final int VNI = 7;
    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final byte[] DATA = payload(250);

    private final @Nullable Tap[] taps = new Tap[2];
    private final MemoryDevice web = new MemoryDevice("web", 1450);
    private final MemoryDevice db = new MemoryDevice("db", 1450);
    private final PacketBatch batch = new PacketBatch(8, 65_535);
    private final List<CaptureReader> readers = new ArrayList<>();
    private long nanos = -5_000;
    private final Captures captures = new Captures(
            List.<Captures.Worker>of(tap -> taps[0] = tap, tap -> taps[1] = tap), () -> nanos, () -> START_MILLIS);

    @BeforeEach
    void attach() {
        captures.attached(web, "web", VNI);
    }

    @AfterEach
    void close() {
        readers.forEach(CaptureReader::close);
        web.close();
        db.close();
    }

    @Test
    void theWorkersHaveATapOnlyDuringACapture() {
        assertThat(taps).containsOnlyNulls();
        CaptureReader one = start(CaptureOptions.DEFAULT);
        CaptureReader other = start(CaptureOptions.DEFAULT);
        one.stop();
        assertThat(taps).doesNotContainNull();
        other.close();
        assertThat(taps).containsOnlyNulls();
    }

    @Test
    void thePacketsOfAllWorkersAreMergedByTime() throws IOException {
        CaptureReader reader = start(CaptureOptions.DEFAULT);
        for (int worker : new int[] {1, 0, 0, 1}) {
            nanos += 3_000;
            load(udp(payload(worker)));
            tap(worker).fromDevice(web, batch, 0);
        }

        Pcapng file = finish(reader);

        assertThat(file.packets())
                .extracting(packet -> packet.nanos() - START_MILLIS * 1_000_000)
                .containsExactly(3_000L, 6_000L, 9_000L, 12_000L);
        assertThat(file.packets()).extracting(Pcapng.Packet::length).containsExactly(29, 28, 28, 29);
    }

    @Test
    void anotherNetworkAndDroppedPacketsAreLeftOut() throws IOException {
        captures.attached(db, "web", VNI + 1);
        CaptureReader reader = start(CaptureOptions.DEFAULT);
        load(udp(payload(1)), udp(payload(2)), udp(payload(3)));
        batch.drop(1, DropReason.ISOLATED);

        tap(0).fromDevice(db, batch, 0);
        tap(0).toDevice(web, batch, 1, 3);

        assertThat(finish(reader).contents()).containsExactly(hex(udp(payload(3))));
    }

    @Test
    void aGsoPacketAppearsAsItsDatagrams() throws IOException {
        CaptureReader reader = start(CaptureOptions.DEFAULT);
        load(udp6(DATA));
        batch.setSegmentSize(0, 100);

        tap(0).fromDevice(web, batch, 0);

        assertThat(finish(reader).contents()).isEqualTo(datagrams());
    }

    @Test
    void coalescedAndSegmentedPacketsAppearAsTheirDatagrams() throws IOException {
        CaptureReader coalesced = start(CaptureOptions.DEFAULT);
        load(datagram(0), datagram(1), datagram(2));
        var coalescer = new GroCoalescer(batch.capacity());
        for (int i = 0; i < 3; i++) {
            IpCheck.check(batch, i);
            coalescer.add(batch, i, VNI);
        }
        coalescer.finish(batch);
        assertThat(batch.isPart(2)).isTrue();
        tap(0).toDevice(web, batch, 0, 3);
        assertThat(finish(coalesced).contents()).isEqualTo(datagrams());

        CaptureReader segmented = start(CaptureOptions.DEFAULT);
        load(udp6(DATA));
        batch.setSegmentSize(0, 100);
        IpCheck.check(batch, 0);
        Segmenter.cut(batch, 0, 0);
        tap(0).toDevice(web, batch, 0, 1);
        assertThat(finish(segmented).contents()).isEqualTo(datagrams());
    }

    @Test
    void aPartialChecksumIsCompletedOnlyInTheCapture() throws IOException {
        CaptureReader reader = start(CaptureOptions.DEFAULT);
        load(udp(DATA));
        int udp = batch.start(0) + 20;
        int partial = InternetChecksum.partial(
                InternetChecksum.pseudoHeader(batch.memory(), batch.start(0), 17, 8 + DATA.length));
        batch.memory().u16(udp + 6, partial);
        batch.setChecksumPartial(0, udp, udp + 6);

        tap(0).fromDevice(web, batch, 0);

        assertThat(finish(reader).contents()).containsExactly(hex(udp(DATA)));
        assertThat(batch.memory().u16(udp + 6)).isEqualTo(partial);
    }

    @Test
    void theSnapLengthAndTheCountApplyToEachSegment() throws IOException {
        CaptureReader reader = start(CaptureOptions.DEFAULT.snapLength(51).maxPackets(3));
        load(udp(DATA), udp6(DATA));
        batch.setSegmentSize(1, 100);

        tap(0).fromDevice(web, batch, 0);
        Pcapng file = Pcapng.parse(readAll(reader));

        assertThat(file.contents())
                .containsExactly(
                        hex(Arrays.copyOf(udp(DATA), 51)),
                        hex(Arrays.copyOf(datagram(0), 51)),
                        hex(Arrays.copyOf(datagram(1), 51)));
        assertThat(file.packets()).extracting(Pcapng.Packet::length).containsExactly(278, 148, 148);
        assertThat(taps).containsOnlyNulls();
    }

    @Test
    void aFullBufferDropsPacketsAndTheFileMarksTheGap() throws IOException {
        CaptureReader reader = start(CaptureOptions.DEFAULT);
        load(udp(payload(60_000)));
        for (int i = 0; i < 100; i++) {
            tap(0).fromDevice(web, batch, 0);
        }
        long fitting = CaptureSession.BUFFER_BYTES / 2 / 60_080;
        assertThat(reader.dropped()).isEqualTo(100 - fitting);
        assertThat(batch.isDropped(0)).isFalse();

        var bytes = new ByteArrayOutputStream();
        while (reader.packets() == 0) {
            readSome(reader, bytes);
        }
        nanos++;
        tap(0).fromDevice(web, batch, 0);
        reader.stop();
        bytes.writeBytes(readAll(reader));

        Pcapng file = Pcapng.parse(bytes.toByteArray());
        assertThat(reader.packets()).isEqualTo(file.packets().size()).isEqualTo(fitting + 1);
        assertThat(file.packets().getLast().droppedBefore()).isEqualTo(100 - fitting);
        assertThat(file.packets().getLast().hex()).isEqualTo(hex(udp(payload(60_000))));
        assertThat(file.dropped()).containsEntry("web", 100 - fitting);
    }

    @Test
    void aDroppedGsoPacketCountsAsItsSegments() throws IOException {
        CaptureReader reader = start(CaptureOptions.DEFAULT.snapLength(40));
        load(Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                .carrying(Transport.tcp(1, 2, Transport.ACK, new byte[12], payload(60_000)))
                .bytes());
        batch.setSegmentSize(0, 1000);
        batch.setChecksumPartial(0, batch.start(0) + 20, batch.start(0) + 36);
        for (int i = 0; i < 100; i++) {
            tap(0).fromDevice(web, batch, 0);
        }

        int captured = finish(reader).packets().size();

        assertThat(reader.dropped()).isPositive().isEqualTo(100 * 60 - captured);
    }

    @Test
    void aTapAllocatesNothingWhetherOrNotTheBufferIsFull() {
        CaptureReader reader = start(CaptureOptions.DEFAULT);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        load(udp(payload(1000)));
        Tap tap = tap(0);
        long whileCopying = Long.MAX_VALUE;
        long whileDropping = Long.MAX_VALUE;
        // The least of several rounds counts, because linking a call site allocates once.
        for (int round = 0; round < 20; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 500; i++) {
                tap.fromDevice(web, batch, 0);
            }
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            if (reader.dropped() == 0) {
                whileCopying = Math.min(whileCopying, allocated);
            } else {
                whileDropping = Math.min(whileDropping, allocated);
            }
        }
        assertThat(List.of(whileCopying, whileDropping)).containsOnly(0L);
    }

    @Test
    void theNumberOfOpenCapturesIsLimited() {
        for (int i = 0; i < Captures.MAX_CAPTURES; i++) {
            start(CaptureOptions.DEFAULT).stop();
        }
        assertThatThrownBy(() -> start(CaptureOptions.DEFAULT)).hasMessageContaining("maximum of 4 captures");

        readers.getFirst().close();
        readers.getFirst().close();
        start(CaptureOptions.DEFAULT);
        assertThatThrownBy(() -> start(CaptureOptions.DEFAULT)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aCaptureEndsWhenItHasTooManyInterfaces() throws IOException {
        CaptureReader reader = start(CaptureOptions.DEFAULT);
        for (int i = 0; i < CaptureSession.MAX_INTERFACES; i++) {
            captures.attached(db, "task" + i, VNI);
            captures.detached(db);
        }

        assertThat(taps).containsOnlyNulls();
        assertThat(Pcapng.parse(readAll(reader)).interfaces()).hasSize(CaptureSession.MAX_INTERFACES);
    }

    private CaptureReader start(CaptureOptions options) {
        readers.add(captures.start(VNI, "a network", options));
        return readers.getLast();
    }

    private Tap tap(int worker) {
        return Objects.requireNonNull(taps[worker]);
    }

    private void load(byte[]... packets) {
        batch.clear();
        for (byte[] packet : packets) {
            batch.memory().put(batch.nextStart(), packet);
            batch.append(packet.length);
        }
    }

    private static byte[] udp(byte[] data) {
        return Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                .carrying(Transport.udp(1, 2, data))
                .bytes();
    }

    private static byte[] udp6(byte[] data) {
        return Ipv6Packet.of("fd00::2", "fd00::3")
                .carrying(Transport.udp(1, 2, data))
                .bytes();
    }

    private static byte[] datagram(int k) {
        return udp6(Arrays.copyOfRange(DATA, 100 * k, Math.min(DATA.length, 100 * k + 100)));
    }

    private static List<String> datagrams() {
        return List.of(hex(datagram(0)), hex(datagram(1)), hex(datagram(2)));
    }

    private static Pcapng finish(CaptureReader reader) throws IOException {
        reader.stop();
        return Pcapng.parse(readAll(reader));
    }

    private static byte[] readAll(CaptureReader reader) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (boolean more = true; more; ) {
            more = readSome(reader, bytes);
        }
        return bytes.toByteArray();
    }

    private static boolean readSome(CaptureReader reader, ByteArrayOutputStream bytes) throws IOException {
        byte[] buffer = new byte[9_999];
        int length = reader.read(buffer, 0, buffer.length);
        bytes.write(buffer, 0, Math.max(0, length));
        return length >= 0;
    }
}
