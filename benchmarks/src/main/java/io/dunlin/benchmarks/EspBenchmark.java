package io.dunlin.benchmarks;

import io.dunlin.ipsec.EspOpen;
import io.dunlin.ipsec.EspSeal;
import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.testkit.Frames;
import io.dunlin.vxlan.wire.Memory;
import java.util.Locale;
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
 * Measures in-place ESP encryption and decryption with AES-128-GCM for each available crypto engine, in nanoseconds per
 * packet.
 * <pre>{@code benchmarks/run --long EspBenchmark}</pre>
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class EspBenchmark {
    static final String ENGINE = "engine";

    private static final int UDP = 17;
    private static final int BATCH = 44;
    private static final int BATCH_PAYLOAD = 1400;
    private static final Spi SPI = new Spi(0x8000_0001);
    private static final int WINDOW = 4032;

    /**
     * Returns the names, without versions, of the crypto engines available on this machine. They are the values of the
     * JMH parameter {@value #ENGINE}.
     */
    static String[] engines() {
        return AeadEngines.find(System::nanoTime).tested().stream()
                .map(tested -> tested.engine().name().toLowerCase(Locale.ROOT).split(" ", 2)[0])
                .toArray(String[]::new);
    }

    /** The sending and receiving sides of a security association. */
    @State(Scope.Thread)
    public static class Ends {
        @Param("jdk")
        private String engine;

        private Memory memory;
        private EspSeal sealing;
        private EspOpen opening;

        @Setup
        public void build() {
            AeadEngine found = AeadEngines.find(System::nanoTime).named(engine);
            memory = Memory.allocate(BATCH * 2048);
            sealing = new EspSeal(new OutboundSa(SPI, key(), true, Long.MAX_VALUE), found);
            opening = new EspOpen(new InboundSa(SPI, key(), true, true, WINDOW), found);
        }

        private static SaKey key() {
            return new SaKey(Frames.payload(16 + SaKey.SALT_LENGTH));
        }

        @TearDown
        public void free() {
            sealing.close();
            opening.close();
        }
    }

    /** The payload size, in bytes. */
    @State(Scope.Thread)
    public static class Payload {
        @Param({"64", "1400"})
        private int bytes;
    }

    @Benchmark
    @MayAllocate(with = {"engine=jdk", "engine=bouncy"})
    public void seal(Ends on, Payload payload) {
        on.sealing.seal(on.memory, EspHeader.LENGTH, payload.bytes, 0, on.sealing.take(1), UDP);
    }

    @Benchmark
    @MayAllocate(with = {"engine=jdk", "engine=bouncy"})
    public int sealAndOpen(Ends on, Payload payload) {
        on.sealing.seal(on.memory, EspHeader.LENGTH, payload.bytes, 0, on.sealing.take(1), UDP);
        int opened = on.opening.open(on.memory, 0, EspSeal.sealedLength(payload.bytes), UDP);
        if (opened != payload.bytes) {
            throw new IllegalStateException("decrypted " + opened + " of " + payload.bytes + " bytes");
        }
        return opened;
    }

    /**
     * Encrypts a batch of packets that are contiguous in memory. The batch size equals the number of segments in a
     * full-size GSO packet.
     */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    @MayAllocate(with = {"engine=jdk", "engine=bouncy"})
    public void sealBatch(Ends on) {
        long sequence = on.sealing.take(BATCH);
        int stride = EspSeal.sealedLength(BATCH_PAYLOAD);
        for (int i = 0; i < BATCH; i++) {
            on.sealing.seal(on.memory, i * stride + EspHeader.LENGTH, BATCH_PAYLOAD, i * stride, sequence + i, UDP);
        }
    }
}
