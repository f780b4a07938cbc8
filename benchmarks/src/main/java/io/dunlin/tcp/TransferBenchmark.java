package io.dunlin.tcp;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.List;
import java.util.Objects;
import java.util.Random;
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
 * Measures a transfer of {@value #BYTES} bytes between two TCP stacks on one thread, including the application's writes
 * and reads, in nanoseconds per segment. The data is sent either as GSO packets or as single segments.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class TransferBenchmark {
    static final int SEGMENTS = 43;
    static final int BYTES = SEGMENTS * 1398;

    private static final int MTU = 1450;
    private static final int SLOTS = 64;
    private static final int SLOT_BYTES = 65_535;

    @Param({"43", "1"})
    private int segments;

    private final byte[] data = new byte[BYTES];
    private final Link toServer = new Link();
    private final Link toClient = new Link();
    private final TcpStack client = new TcpStack(List.of(IpAddress.parse("10.0.0.1")), MTU, new Random(1), toServer);
    private final TcpStack server = new TcpStack(List.of(IpAddress.parse("10.0.0.2")), MTU, new Random(2), toClient);
    private final TcpListener listener = Objects.requireNonNull(server.listen(null, 80, 1, () -> {}));
    private final TcpConnection writer =
            Objects.requireNonNull(client.connect(IpAddress.parse("10.0.0.2"), 80, 0, () -> {}));
    private TcpConnection reader = writer;
    private long now;

    /**
     * The packets in transit in one direction. There are two batches, so that one can be filled while the other is
     * read.
     */
    private final class Link implements Outlet {
        private PacketBatch filled = new PacketBatch(SLOTS, SLOT_BYTES);
        private PacketBatch taken = new PacketBatch(SLOTS, SLOT_BYTES);

        @Override
        public int segments() {
            return filled.isFull() ? 0 : segments;
        }

        @Override
        public Memory memory() {
            return filled.memory();
        }

        @Override
        public int start() {
            return filled.nextStart();
        }

        @Override
        public void send(int bytes, int transport, int segment) {
            int index = filled.append(bytes);
            InternetChecksum.complete(memory(), transport, transport + TcpHeader.CHECKSUM, filled.start(index) + bytes);
        }

        /** Delivers the packets in transit to the given TCP stack, and returns how many were delivered. */
        int deliver(TcpStack to) {
            PacketBatch batch = filled;
            filled = taken;
            filled.clear();
            taken = batch;
            for (int i = 0; i < batch.count(); i++) {
                to.take(batch, i, now);
            }
            return batch.count();
        }
    }

    @Setup
    public void connect() {
        settle();
        reader = Objects.requireNonNull(listener.accept());
    }

    @TearDown
    public void close() {
        for (Link link : List.of(toServer, toClient)) {
            link.filled.close();
            link.taken.close();
        }
    }

    private void settle() {
        int packets = 1;
        while (packets > 0) {
            now += 1000;
            client.resume(now);
            packets = toServer.deliver(server) + toClient.deliver(client);
        }
    }

    @Benchmark
    @OperationsPerInvocation(SEGMENTS)
    public long transfer() {
        int written = 0;
        int read = 0;
        while (read < BYTES) {
            written += writer.write(data, written, BYTES - written);
            settle();
            read += reader.read(data, 0, BYTES);
        }
        return read;
    }
}
