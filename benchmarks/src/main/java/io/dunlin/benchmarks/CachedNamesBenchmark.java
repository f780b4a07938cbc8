package io.dunlin.benchmarks;

import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.NameAnswer;
import io.dunlin.lb.dns.internal.UpstreamQuery;
import io.dunlin.lb.dns.upstream.Forwarder;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.lb.dns.upstream.internal.Exchange;
import io.dunlin.lb.dns.upstream.internal.Upstreams;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures DNS cache hits for external names, from the query packet to the response packet, cycling through 4,096
 * names. Reports percentiles in microseconds per query. The upstream server is in memory, and is queried once per name.
 * <pre>{@code benchmarks/run --long CachedNamesBenchmark}</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CachedNamesBenchmark {
    private static final int NAMES = 1 << 12;
    private static final int MTU = 1450;
    private static final int TTL = 86_400;

    private final DnsResponder responder = new DnsResponder();
    private final Zone zone = Zone.of(ZoneSpec.named("backend"));
    private Forwarder forwarder;
    private PacketBatch batch;
    private byte[][] packets;
    private int next;

    @Setup
    public void fill() throws InterruptedException {
        var config = UpstreamConfig.of(List.of(IpAddress.parse("192.0.2.1")));
        // The clock is frozen, because the resolver would otherwise recheck its configuration every second.
        forwarder = new Forwarder(
                config, new Upstreams(() -> config, _ -> false, new InMemory(), new SecureRandom(), () -> 0));
        packets = IntStream.range(0, NAMES)
                .mapToObj(n -> Ipv4Packet.of("10.255.0.2", "10.255.0.1")
                        .carrying(Transport.udp(40_000, 53, query(n)))
                        .bytes())
                .toArray(byte[][]::new);
        batch = new PacketBatch(2, 65_535);
        for (int n = 0; n < NAMES; n++) {
            var answered = new CountDownLatch(1);
            forwarder.forward(this, query(n), false, _ -> answered.countDown());
            answered.await();
        }
        for (int n = 0; n < NAMES; n++) {
            answer();
        }
    }

    /** Returns an A query for {@code wwwNNNNN.test}, with EDNS. */
    private static byte[] query(int n) {
        var query = ByteBuffer.allocate(64);
        query.putShort((short) n).putShort((short) 0x0100).putShort((short) 1);
        query.putInt(0).putShort((short) 1);
        query.put((byte) 8).put(("www" + (10_000 + n)).getBytes(StandardCharsets.US_ASCII));
        query.put((byte) 4).put(new byte[] {'t', 'e', 's', 't', 0});
        query.putShort((short) 1).putShort((short) 1);
        query.put((byte) 0)
                .putShort((short) 41)
                .putShort((short) 1232)
                .putInt(0)
                .putShort((short) 0);
        return Arrays.copyOf(query.array(), query.position());
    }

    /** An in-memory upstream DNS server that answers each query with one A record. */
    private static final class InMemory implements Exchange {
        private static final int EDNS_LENGTH = 11;

        @Override
        public Conversation open(InetSocketAddress server, boolean isStream, long timeoutNanos) {
            return new Conversation() {
                private byte[] answer = new byte[0];

                @Override
                public void send(byte[] query) {
                    int question = query.length - EDNS_LENGTH;
                    answer = Arrays.copyOf(query, question + 16);
                    Memory memory = Memory.of(answer);
                    DnsHeader.setFlags(memory, 0, DnsHeader.flags(memory, 0) | DnsHeader.RESPONSE);
                    DnsHeader.setCounts(memory, 0, 1, 1, 0, 0);
                    memory.i32(question, 0xc00c_0001);
                    memory.u16(question + 4, 1);
                    memory.i32(question + 6, TTL);
                    memory.u16(question + 10, 4);
                }

                @Override
                public byte[] receive(long timeoutNanos) {
                    return answer;
                }

                @Override
                public void close() {}
            };
        }
    }

    @TearDown
    public void free() {
        forwarder.close();
        batch.close();
    }

    @Benchmark
    @MayAllocate
    public int answer() {
        next = next + 1 & NAMES - 1;
        batch.clear();
        int i = Batches.add(batch, packets[next]);
        IpCheck.check(batch, i);
        if (NameAnswer.answer(batch, i, MTU, responder, zone) != NameAnswer.Outcome.ASK_UPSTREAM) {
            throw new IllegalStateException("the query was not marked for forwarding");
        }
        var query = UpstreamQuery.of(batch, i, MTU);
        byte[] known = forwarder.known(query.message(), false);
        if (known == null) {
            throw new IllegalStateException("the response is not cached");
        }
        return query.answer(batch, responder, known);
    }
}
