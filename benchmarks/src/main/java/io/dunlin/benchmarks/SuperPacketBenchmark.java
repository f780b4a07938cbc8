package io.dunlin.benchmarks;

import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.internal.GroCoalescer;
import io.dunlin.vxlan.packet.PacketBatch;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures TCP segmentation (GSO) and coalescing (GRO), in nanoseconds per GSO packet. The packet has
 * {@value #SEGMENTS} segments of {@value #SEGMENT} bytes. Both operations checksum each payload byte once. The results
 * include input validation by {@link IpCheck}, which runs once per GSO packet when segmenting and once per segment when
 * coalescing.
 * <pre>{@code benchmarks/run --long SuperPacketBenchmark}</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class SuperPacketBenchmark {
    private static final int SEGMENTS = 44;
    private static final int SEGMENT = 1378;
    private static final int ENCAPSULATION = 22; // The VXLAN and Ethernet headers.
    private static final int VNI = 4096;
    private static final int MAX_HEADERS = 72;
    private static final byte[] TIMESTAMPS = Frames.bytes(1, 1, 8, 10, 0, 0, 0, 1, 0, 0, 0, 2);

    /** The inner packet's IP version. */
    public enum Version {
        IPV4(20),
        IPV6(40);

        private final int header;

        Version(int header) {
            this.header = header;
        }

        private byte[] packet(byte[] payload) {
            var tcp = Transport.tcp(1, 2, Transport.ACK, TIMESTAMPS, payload);
            return this == IPV4
                    ? Ipv4Packet.of("10.0.0.2", "10.0.0.3").carrying(tcp).bytes()
                    : Ipv6Packet.of("fd00::2", "fd00::3").carrying(tcp).bytes();
        }
    }

    @Param
    private Version version;

    private PacketBatch gsoBatch;
    private int wholeBytes;
    private int checksumFrom;

    private PacketBatch segmentBatch;
    private int cutBytes;
    private int cutSize;
    /**
     * A copy of the first segment's headers. Coalescing modifies the headers in place, so they are restored before each
     * invocation.
     */
    private final byte[] firstHeaders = new byte[MAX_HEADERS];

    private GroCoalescer coalescer;

    @Setup
    public void fill() {
        byte[] packet = version.packet(Frames.payload(SEGMENTS * SEGMENT));
        wholeBytes = packet.length;
        gsoBatch = new PacketBatch(1, 65_535);
        Batches.add(gsoBatch, packet);
        checksumFrom = gsoBatch.start(0) + version.header;
        if (segment() != SEGMENTS) {
            throw new IllegalStateException("segmentation failed: " + gsoBatch.dropReason(0));
        }
        segmentBatch = new PacketBatch(1, 65_535);
        coalescer = new GroCoalescer(segmentBatch.capacity());
        int headers = gsoBatch.headLength(0) - ENCAPSULATION;
        cutSize = headers + SEGMENT;
        for (int k = 0; k < SEGMENTS; k++) {
            int offset = segmentBatch.nextStart() + cutBytes;
            gsoBatch.memory().copyTo(segmentBatch.memory(), gsoBatch.head(0, k) + ENCAPSULATION, offset, headers);
            gsoBatch.memory().copyTo(segmentBatch.memory(), gsoBatch.body(0, k), offset + headers, SEGMENT);
            cutBytes += cutSize;
        }
        segmentBatch.memory().get(segmentBatch.nextStart(), firstHeaders, 0, firstHeaders.length);
        if (join() != SEGMENTS) {
            throw new IllegalStateException("unexpected number of coalesced segments: " + coalescer.joinedSegments());
        }
    }

    @TearDown
    public void free() {
        gsoBatch.close();
        segmentBatch.close();
    }

    @Benchmark
    public int segment() {
        gsoBatch.clear();
        int index = gsoBatch.append(wholeBytes);
        gsoBatch.setSegmentSize(index, SEGMENT);
        gsoBatch.setChecksumPartial(index, checksumFrom, checksumFrom + 16);
        IpCheck.check(gsoBatch, index);
        Segmenter.check(gsoBatch, index);
        Segmenter.cut(gsoBatch, index, ENCAPSULATION);
        return gsoBatch.segments(index);
    }

    @Benchmark
    public long join() {
        segmentBatch.clear();
        segmentBatch.memory().put(segmentBatch.nextStart(), firstHeaders);
        segmentBatch.append(cutBytes, cutSize);
        coalescer.begin();
        for (int i = 0; i < SEGMENTS; i++) {
            IpCheck.check(segmentBatch, i);
            coalescer.add(segmentBatch, i, VNI);
        }
        coalescer.finish(segmentBatch);
        return coalescer.joinedSegments();
    }
}
