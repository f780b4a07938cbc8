package io.dunlin.benchmarks.hotloop;

import static io.dunlin.benchmarks.hotloop.Traffic.PACKETS;

import io.dunlin.benchmarks.MayAllocate;
import io.dunlin.ipsec.aead.Aead;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.testkit.Frames;
import io.dunlin.vxlan.wire.Memory;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures the least that an encrypted tunnel has to do, in nanoseconds per packet: one copy of the IP packet, and one
 * call of the cipher. It adds no headers. The floor of a GSO packet is that of its segments.
 * <pre>{@code benchmarks/run HotLoopFloor}</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@OperationsPerInvocation(PACKETS)
public class HotLoopFloorBenchmark {
    /** The distance between two packets, which is a whole number of cache lines. */
    private static final int STRIDE = 1472;

    /** ESP authenticates its SPI and an extended sequence number. */
    private static final int AAD_BYTES = 12;

    private final Memory source = Memory.allocate(PACKETS * STRIDE);
    private final Memory batch = Memory.allocate(PACKETS * STRIDE);
    private final Memory nonceAndAad = Memory.allocate(Aead.AAD + AAD_BYTES);

    @Param({"BYTES_64", "BYTES_1400"})
    private Traffic traffic;

    @Param("openssl")
    private String cipher;

    private Aead aead;

    @Setup
    public void build() {
        Memory key = Memory.allocate(16);
        key.put(0, Frames.payload(key.size()));
        aead = AeadEngines.load(cipher).withKey(key.segment());
        for (int at = 0; at < PACKETS * STRIDE; at += STRIDE) {
            aead.seal(source, at, traffic.packetBytes, at, nonceAndAad, AAD_BYTES);
        }
    }

    @TearDown
    public void close() {
        aead.close();
    }

    @Benchmark
    @MayAllocate(with = "cipher=jdk")
    public void outbound() {
        for (int at = 0; at < PACKETS * STRIDE; at += STRIDE) {
            source.copyTo(batch, at, at, traffic.packetBytes);
            aead.seal(batch, at, traffic.packetBytes, at, nonceAndAad, AAD_BYTES);
        }
    }

    @Benchmark
    @MayAllocate(with = "cipher=jdk")
    public void inbound() {
        for (int at = 0; at < PACKETS * STRIDE; at += STRIDE) {
            source.copyTo(batch, at, at, traffic.packetBytes + Aead.TAG_LENGTH);
            if (!aead.open(batch, at, traffic.packetBytes, nonceAndAad, AAD_BYTES)) {
                throw new IllegalStateException("the cipher rejected its own ciphertext");
            }
        }
    }
}
