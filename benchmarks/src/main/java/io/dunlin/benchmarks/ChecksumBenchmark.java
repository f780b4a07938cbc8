package io.dunlin.benchmarks;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import java.util.Random;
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
 * Measures computing a partial Internet checksum over a packet buffer, in nanoseconds per call. To get GB/s, divide the
 * byte count by the result.
 * <pre>{@code benchmarks/run --long ChecksumBenchmark}</pre>
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ChecksumBenchmark {
    /**
     * Random input bytes. They are stored in a single-packet batch, so that they are in the same kind of shared memory
     * as real packets.
     */
    @State(Scope.Thread)
    public static class Packet {
        private PacketBatch batch;
        private Memory memory;
        private int offset;

        @Setup
        public void fill() {
            batch = new PacketBatch(1, 65_535);
            memory = batch.memory();
            offset = batch.nextStart();
            var bytes = new byte[65_535];
            new Random(1).nextBytes(bytes);
            memory.put(offset, bytes);
        }

        @TearDown
        public void free() {
            batch.close();
        }
    }

    /** The number of bytes to sum. */
    @State(Scope.Thread)
    public static class Length {
        @Param({"20", "64", "1400", "9000", "60000"})
        private int bytes;
    }

    /** Sums heap memory before the measurement, as a node does for loopback traffic and reassembled datagrams. */
    @State(Scope.Thread)
    public static class HeapHistory {
        private long sum;

        @Setup
        public void sumBothKinds() {
            Memory heap = Memory.of(new byte[1400]);
            Memory direct = Memory.allocate(1400);
            for (int i = 0; i < 100_000; i++) {
                sum += InternetChecksum.sum(i % 16 == 0 ? heap : direct, 0, 1400);
            }
        }
    }

    /** Must be as fast as {@link #sum} for 1,400 bytes. Otherwise, heap memory has polluted the loop's type profile. */
    @Benchmark
    public long sumAfterHeapMemory(Packet on, HeapHistory history) {
        return history.sum + InternetChecksum.sum(on.memory, on.offset, 1400);
    }

    @Benchmark
    public long sum(Packet on, Length length) {
        return InternetChecksum.sum(on.memory, on.offset, length.bytes);
    }

    /** Checksums one segment of a TCP GSO packet: the IPv4 header, a TCP header with timestamps, and the payload. */
    @Benchmark
    public long segment(Packet on) {
        return InternetChecksum.sum(on.memory, on.offset, 20)
                ^ InternetChecksum.sum(on.memory, on.offset + 20, 32)
                        + InternetChecksum.sum(on.memory, on.offset + 52, 1448);
    }
}
