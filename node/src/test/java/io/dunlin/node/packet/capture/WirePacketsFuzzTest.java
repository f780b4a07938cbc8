package io.dunlin.node.packet.capture;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.PacketBatch;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Captures arbitrary packets with arbitrary offloads, as a workload can write them to its device: the tap sees them
 * before any check. The input is the segment size, the checksum's start and its offset, two bytes each, and the packet.
 */
class WirePacketsFuzzTest {
    private static final int OFFLOADS = 6;
    private static final int MAX_PACKET = 65_535;

    private final CaptureRing ring =
            new CaptureRing(MemorySegment.ofArray(new long[2 * CaptureRing.MARGIN / 8]), MAX_PACKET);
    private final PacketBatch batch = new PacketBatch(1, MAX_PACKET);
    private final WirePackets wire = new WirePackets();
    private final byte[] copy = new byte[MAX_PACKET];

    @FuzzTest
    void anyPacketIsCapturedWithoutAnException(byte[] input) {
        if (input.length < OFFLOADS || input.length > OFFLOADS + MAX_PACKET) {
            return;
        }
        var offloads = ByteBuffer.wrap(input);
        int length = input.length - OFFLOADS;
        batch.clear();
        batch.memory().put(batch.nextStart(), input, OFFLOADS, length);
        batch.append(length);
        if (offloads.getChar(0) != 0) {
            batch.setSegmentSize(0, offloads.getChar(0));
        }
        if (offloads.getChar(2) != 0) {
            int from = batch.start(0) + offloads.getChar(2);
            batch.setChecksumPartial(0, from, from + offloads.getChar(4));
        }

        ring.add(batch, 0, new CaptureInterface(0, "web"), true, 0);
        wire.takeFrom(ring);

        assertThat(wire.count()).isBetween(1, PacketBatch.MAX_SEGMENTS);
        for (int k = 0; k < wire.count(); k++) {
            assertThat(wire.copy(k, copy)).isLessThanOrEqualTo(wire.length(k));
            assertThat(wire.length(k)).isLessThanOrEqualTo(length);
        }
    }

    @Test
    void damagedGsoPacketsAreCapturedWithoutAnException() {
        var tcp = Transport.tcp(1, 2, Transport.ACK, new byte[0], Frames.payload(300));
        List<byte[]> valid = List.of(
                Frames.concat(
                        Frames.bytes(0, 100, 0, 20, 0, 16),
                        Ipv4Packet.of("10.0.0.2", "10.0.0.3").carrying(tcp).bytes()),
                Frames.concat(
                        Frames.bytes(0, 3, 0, 40, 0, 6),
                        Ipv6Packet.of("fd00::2", "ff05::3")
                                .carrying(Transport.udp(1, 2, Frames.payload(300)))
                                .bytes()));
        var random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            byte[] input = valid.get(i % 2).clone();
            input[random.nextInt(60)] = (byte) random.nextInt(1 << random.nextInt(9));
            anyPacketIsCapturedWithoutAnException(
                    i % 7 == 0 ? Arrays.copyOf(input, random.nextInt(input.length + 9)) : input);
        }
    }
}
