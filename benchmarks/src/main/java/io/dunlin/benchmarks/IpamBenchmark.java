package io.dunlin.benchmarks;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures allocation from address and subnet pools that are nearly empty, half full or nearly full. The free addresses
 * or subnets are randomly distributed.
 *
 * <p>{@code releaseAndGrant} reports the nanoseconds for one random release plus one allocation, so pool utilization
 * stays constant. {@code grantAlone} reports the nanoseconds per allocation only: an untimed setup step releases
 * {@value #BATCH} addresses or subnets, and the benchmark allocates the same number.
 * <pre>{@code benchmarks/run --long IpamBenchmark}</pre>
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class IpamBenchmark {
    private static final int BATCH = 512;

    public IpamBenchmark() {}

    /** Benchmark state that releases a batch of randomly distributed addresses or subnets before each invocation. */
    @State(Scope.Thread)
    public static class Freed {
        private IpamPools pools;
        private int first;

        public Freed() {}

        @Setup(Level.Invocation)
        public void release(IpamPools filled) {
            pools = filled;
            first = pools.randomSlot(BATCH);
            for (int slot = first; slot < first + BATCH; slot++) {
                pools.release(slot);
            }
        }

        int grant() {
            for (int slot = first; slot < first + BATCH; slot++) {
                pools.reallocate(slot);
            }
            return first;
        }
    }

    @Benchmark
    @MayAllocate
    public Object releaseAndGrant(IpamPools pools) {
        int slot = pools.randomSlot(1);
        Object released = pools.release(slot);
        pools.reallocate(slot);
        return released;
    }

    @Benchmark
    @MayAllocate
    @OperationsPerInvocation(BATCH)
    public int grantAlone(Freed freed) {
        return freed.grant();
    }
}
