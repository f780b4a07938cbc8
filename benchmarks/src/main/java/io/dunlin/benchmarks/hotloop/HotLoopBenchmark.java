package io.dunlin.benchmarks.hotloop;

import io.dunlin.benchmarks.ComparedWithBaseline;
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
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.infra.ThreadParams;

/**
 * Measures the whole loop, in nanoseconds per packet on the wire. With two threads, the result is the time that a packet
 * takes on each of them, so it equals that of one thread if the loop scales perfectly. Packets of mixed sizes are padded, as under full load.
 * <pre>{@code benchmarks/run HotLoop}</pre>
 */
@ComparedWithBaseline
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@OperationsPerInvocation(Traffic.PACKETS)
public class HotLoopBenchmark {
    /** The node, which all threads share. */
    @State(Scope.Benchmark)
    public static class Shared {
        @Param
        private Traffic traffic;

        /** {@code benchmarks/lab/hot-loop} also measures the other values. */
        @Param("VXLAN_VIP_ESP")
        private Stages stages;

        @Param("openssl")
        private String cipher;

        private LoopNode node;

        @Setup
        public void build() {
            node = new LoopNode(stages, Scale.ONE_BATCH, AeadEngines.load(cipher));
        }
    }

    /** The worker of one thread. */
    @State(Scope.Thread)
    public static class Own {
        LoopWorker worker;

        @Setup
        public void build(Shared shared, ThreadParams thread) {
            worker = new LoopWorker(shared.node, thread.getThreadIndex(), shared.traffic);
        }

        @TearDown
        public void verifyAndClose() {
            worker.verify();
            worker.close();
        }
    }

    /** A worker for which replies are waiting. */
    @State(Scope.Thread)
    public static class Receiving extends Own {
        /** JMH reads the clock twice to exclude this, which adds about a nanosecond to each packet. */
        @Setup(Level.Invocation)
        public void prepareReplies() {
            worker.prepareReplies();
        }
    }

    @Benchmark
    @MayAllocate(with = "cipher=jdk")
    public int outbound(Own own) throws IOException {
        return own.worker.send();
    }

    @Benchmark
    @MayAllocate(with = "cipher=jdk")
    public int inbound(Receiving own) throws IOException {
        return own.worker.receive();
    }

    @Benchmark
    @Threads(2)
    @MayAllocate(with = "cipher=jdk")
    public int outboundTwoThreads(Own own) throws IOException {
        return own.worker.send();
    }

    @Benchmark
    @Threads(2)
    @MayAllocate(with = "cipher=jdk")
    public int inboundTwoThreads(Receiving own) throws IOException {
        return own.worker.receive();
    }
}
