package io.dunlin.benchmarks;

import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.dns.internal.NameAnswer;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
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
 * Measures the embedded DNS responder, in nanoseconds per query or DNS zone update. The network has 10,000 services
 * with 10 backends each. The query time includes copying the packet into the batch, building the response in place and
 * computing its checksums.
 * <pre>{@code benchmarks/run --long NamesBenchmark}</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class NamesBenchmark {
    private static final int SERVICES = 10_000;
    private static final int BACKENDS = 10;
    /** The number of precomputed queries that the benchmark cycles through. */
    private static final int QUERIES = 1 << 12;

    private static final int MTU = 1450;
    private static final int A = 1;
    private static final int PTR = 12;

    /** The kind of query. */
    public enum Kind {
        /** A query for a service's VIP. */
        SERVICE,
        /** A query for a service's ten backends. */
        TASKS,
        /** A query for an endpoint name that is qualified with the network's name. */
        ENDPOINT,
        /** A reverse lookup. */
        ADDRESS,
        /** A query for an external name, which must be forwarded. */
        UNKNOWN;

        private String name(int n) {
            int service = n * 7 % SERVICES;
            return switch (this) {
                case SERVICE -> "service-" + service;
                case TASKS -> "tasks.service-" + service;
                case ENDPOINT -> "service-" + service + "." + n % BACKENDS + ".backend";
                case ADDRESS -> {
                    int host = service * BACKENDS + n % BACKENDS;
                    yield (host & 255) + "." + (host >>> 8 & 255) + "." + (host >>> 16) + ".10.in-addr.arpa";
                }
                case UNKNOWN -> "www.example-" + n + ".com";
            };
        }
    }

    @Param
    private Kind kind;

    private final DnsResponder responder = new DnsResponder();
    private Zone zone;
    private PacketBatch batch;
    private byte[][] packets;
    private int next;

    @Setup
    public void fill() {
        zone = Zone.of(ZoneSpec.named("backend").subnets(List.of(Cidr.parse("10.0.0.0/8"))))
                .with(edit -> IntStream.range(0, SERVICES).forEach(service -> put(edit, service)));
        packets = IntStream.range(0, QUERIES)
                .mapToObj(n -> Ipv4Packet.of("10.255.0.2", "10.255.0.1")
                        .carrying(Transport.udp(40_000, 53, query(kind.name(n), kind == Kind.ADDRESS ? PTR : A)))
                        .bytes())
                .toArray(byte[][]::new);
        batch = new PacketBatch(1, 65_535);
        NameAnswer.Outcome expected =
                kind == Kind.UNKNOWN ? NameAnswer.Outcome.ASK_UPSTREAM : NameAnswer.Outcome.ANSWERED;
        for (int n = 0; n < QUERIES; n++) {
            NameAnswer.Outcome outcome = answer();
            if (outcome != expected) {
                throw new IllegalStateException(kind.name(next) + ": " + outcome);
            }
        }
    }

    private static void put(Zone.Edit edit, int service) {
        List<IpAddress> backends = IntStream.range(0, BACKENDS)
                .mapToObj(i -> IpAddress.ofIpv4(0x0a00_0000 + service * BACKENDS + i))
                .toList();
        edit.putService("service-" + service, List.of(IpAddress.ofIpv4(0x0af0_0000 + service)), backends);
        for (int i = 0; i < BACKENDS; i++) {
            edit.putEndpoint("service-" + service + "." + i, List.of(backends.get(i)));
        }
    }

    /** Builds a DNS query like those of the libc resolver, with EDNS and the RD (recursion desired) flag. */
    private static byte[] query(String name, int type) {
        var query = ByteBuffer.allocate(512);
        query.putShort((short) 0x1234)
                .putShort((short) 0x0100)
                .putShort((short) 1)
                .putInt(0)
                .putShort((short) 1);
        for (String label : name.split("\\.", -1)) {
            query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        query.put((byte) 0).putShort((short) type).putShort((short) 1);
        query.put((byte) 0)
                .putShort((short) 41)
                .putShort((short) 1232)
                .putInt(0)
                .putShort((short) 0);
        byte[] bytes = new byte[query.position()];
        query.flip().get(bytes);
        return bytes;
    }

    @TearDown
    public void free() {
        batch.close();
    }

    @Benchmark
    public NameAnswer.Outcome answer() {
        next = next + 1 & QUERIES - 1;
        batch.clear();
        int i = Batches.add(batch, packets[next]);
        IpCheck.check(batch, i);
        return NameAnswer.answer(batch, i, MTU, responder, zone);
    }

    /** The baseline, which only copies and validates the packet. */
    @Benchmark
    public boolean withoutAnswer() {
        next = next + 1 & QUERIES - 1;
        batch.clear();
        int i = Batches.add(batch, packets[next]);
        IpCheck.check(batch, i);
        return batch.isDropped(i);
    }

    /** Updates one service and its endpoints, which creates a new version of the immutable DNS zone. */
    @Benchmark
    @MayAllocate
    public Zone change() {
        next = next + 1 & QUERIES - 1;
        zone = zone.with(edit -> put(edit, next));
        return zone;
    }
}
