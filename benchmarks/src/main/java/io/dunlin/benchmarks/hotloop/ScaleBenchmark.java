package io.dunlin.benchmarks.hotloop;

import io.dunlin.benchmarks.MayAllocate;
import io.dunlin.ipsec.aead.AeadEngines;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures the loop of {@link HotLoopBenchmark} on a node whose tables exceed the caches, in nanoseconds per packet of 64 bytes.
 * The imitated peers share those caches, which overstates the cost of many peers.
 * <pre>{@code benchmarks/run Scale}</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@OperationsPerInvocation(Traffic.PACKETS)
public class ScaleBenchmark {
    /** A short run would end before the loop is compiled. */
    private static final int WARM_UP_BATCHES = 15_000;

    @Param
    private Scale scale;

    @Param("openssl")
    private String cipher;

    private LoopWorker worker;

    @Setup
    public void build() throws IOException {
        var node = new LoopNode(Stages.VXLAN_VIP_ESP, scale, AeadEngines.load(cipher));
        worker = new LoopWorker(node, 0, Traffic.BYTES_64);
        for (int i = 0; i < WARM_UP_BATCHES; i++) {
            prepare();
            worker.send();
            worker.receive();
        }
    }

    @Setup(Level.Invocation)
    public void prepare() {
        worker.prepareRequests();
        worker.prepareReplies();
    }

    @TearDown
    public void verifyAndClose() {
        worker.verify();
        worker.close();
    }

    @Benchmark
    @MayAllocate(with = "cipher=jdk")
    public int outbound() throws IOException {
        return worker.send();
    }

    @Benchmark
    @MayAllocate(with = "cipher=jdk")
    public int inbound() throws IOException {
        return worker.receive();
    }
}
