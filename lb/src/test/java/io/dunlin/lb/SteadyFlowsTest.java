package io.dunlin.lb;

import static io.dunlin.lb.Balancer.Verdict.PASSED;
import static io.dunlin.lb.Balancer.Verdict.REWRITTEN;
import static io.dunlin.lb.BalancerFixture.CLIENT;
import static io.dunlin.lb.BalancerFixture.VIP;
import static io.dunlin.lb.TestPackets.ACK;
import static io.dunlin.lb.TestPackets.FIN;
import static io.dunlin.lb.TestPackets.RST;
import static io.dunlin.lb.TestPackets.tcp;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SteadyFlowsTest {
    private final BalancerFixture node = new BalancerFixture();
    private final FlowShard shard = node.shardOf(CLIENT);
    private final FlowKey key = node.flows
            .newKey()
            .set(
                    BalancerFixture.VNI,
                    IpProtocol.TCP,
                    CLIENT.address().high(),
                    CLIENT.address().low(),
                    CLIENT.port());

    @AfterEach
    void close() {
        node.batch.close();
    }

    @Test
    void dataOfAnEstablishedConnectionIsTrackedWithoutTheLock() {
        AddressPort backend = node.connect(CLIENT);
        long stamp = shard.stamp();

        node.advanceTime(Duration.ofSeconds(1));
        assertThat(node.out(tcp(CLIENT, VIP, ACK, 1000, 5000, 100))).isEqualTo(REWRITTEN);
        assertThat(node.destination()).isEqualTo(backend);
        assertThat(node.out(tcp(CLIENT, VIP, ACK, 1000, 5000, 10)))
                .as("a retransmission")
                .isEqualTo(REWRITTEN);
        assertThat(node.in(tcp(backend, CLIENT, ACK, 5000, 1100, 200))).isEqualTo(REWRITTEN);
        assertThat(node.source()).isEqualTo(VIP);
        assertThat(shard.isUnchanged(stamp)).isTrue();

        int at = recordOf(backend);
        assertThat(FlowRecord.toBackend(shard.records(), at)).isEqualTo(1100);
        assertThat(FlowRecord.toClient(shard.records(), at)).isEqualTo(5200);
        assertThat(FlowRecord.lastSeen(shard.records(), at)).isEqualTo(FlowClock.ticks(node.now));

        assertThat(node.out(tcp(CLIENT, VIP, FIN | ACK, 1100, 5200, 0))).isEqualTo(REWRITTEN);
        assertThat(shard.isUnchanged(stamp)).isFalse();
    }

    @Test
    void datagramsAndABackendsOtherTrafficTakeNoLock() {
        var dns = new AddressPort(VIP.address(), 53);
        assertThat(node.out(TestPackets.udp(CLIENT, dns, 10))).isEqualTo(REWRITTEN);
        AddressPort backend = node.destination();
        long before = stamps();

        assertThat(node.out(TestPackets.udp(CLIENT, dns, 10))).isEqualTo(REWRITTEN);
        assertThat(node.destination()).isEqualTo(backend);
        assertThat(node.in(tcp(backend, CLIENT, ACK))).isEqualTo(PASSED);
        assertThat(stamps()).isEqualTo(before);
    }

    /** A service's bitmap of healthy backends covers only 64. */
    @Test
    void theFlowsOfEveryBackendOfALargeServiceTakeNoLock() {
        List<Backend> many = IntStream.range(0, 70)
                .mapToObj(n -> Backend.of("many." + n, "node-01", IpAddress.parse("10.0.1." + (n + 1))))
                .toList();
        node.change(service -> service.backends(many));
        var reached = new HashSet<AddressPort>();
        for (int n = 0; n < many.size(); n++) {
            var client = new AddressPort(CLIENT.address(), CLIENT.port() + n);
            AddressPort backend = node.connect(client);
            reached.add(backend);
            long before = stamps();

            assertThat(node.out(tcp(client, VIP, ACK, 1000, 5000, 100))).isEqualTo(REWRITTEN);
            assertThat(node.in(tcp(backend, client, ACK, 5000, 1100, 200))).isEqualTo(REWRITTEN);
            assertThat(stamps()).as("%s", backend).isEqualTo(before);
        }
        assertThat(reached).hasSameSizeAs(many);
    }

    @Test
    void aFlowOfAnUnhealthyBackendIsNotForwarded() {
        var _ = node.connect(CLIENT);

        node.change(service -> service.backends(
                service.backends().stream().map(Backend::unhealthy).toList()));

        assertThat(node.out(tcp(CLIENT, VIP, ACK, 1000, 5000, 100))).isNotEqualTo(REWRITTEN);
    }

    @Test
    void aStampIsNotValidWhileTheLockIsHeld() {
        shard.lock();
        long stamp = shard.stamp();
        assertThat(shard.isUnchanged(stamp)).isFalse();
        shard.unlock();
        assertThat(shard.isUnchanged(stamp)).isFalse();
    }

    @Test
    void aLateUpdateLeavesAReusedSlotAsItIs() {
        int at = recordOf(node.connect(CLIENT));
        long use = FlowRecord.use(shard.records(), at);
        long sequences = FlowRecord.sequences(shard.records(), at);
        node.out(tcp(CLIENT, VIP, RST, 1000, 0, 0));
        node.advanceTime(Duration.ofSeconds(1));
        node.out(tcp(CLIENT, VIP, TestPackets.SYN, 77, 0, 0));
        assertThat(recordOf(node.destination())).isEqualTo(at);

        assertThat(FlowRecord.trySetLastSeen(shard.groups(), at, use, 5)).isFalse();
        assertThat(FlowRecord.tryAdvance(shard.groups(), at, sequences, true, 2000))
                .isFalse();
        assertThat(FlowRecord.toBackend(shard.records(), at)).isEqualTo(78);
    }

    /** The lock's holder reads the record and writes it back, as when it moves the record or sets half of a word. */
    @Test
    void noUpdateIsLostToAHolderOfTheLock() throws Exception {
        AddressPort backend = node.connect(CLIENT);
        int at = recordOf(backend);
        var isDone = new AtomicBoolean();
        try (var threads = Executors.newSingleThreadExecutor()) {
            var holder = threads.submit(() -> {
                while (!isDone.get()) {
                    shard.lock();
                    byte[] record = shard.records().toArray(at, FlowRecord.BYTES);
                    Thread.onSpinWait();
                    shard.records().put(at, record);
                    shard.unlock();
                    Thread.onSpinWait();
                }
            });
            try {
                for (int sequence = 1000; sequence < 301_000; sequence++) {
                    node.out(tcp(CLIENT, VIP, ACK, sequence, 5000, 1));
                    shard.lock();
                    int tracked = FlowRecord.toBackend(shard.records(), at);
                    shard.unlock();
                    assertThat(tracked).isEqualTo(sequence + 1);
                }
            } finally {
                isDone.set(true);
            }
            holder.get();
        }
    }

    private int recordOf(AddressPort backend) {
        return FlowShard.offset(shard.groups()
                .findByBackend(key, backend.address().high(), backend.address().low(), backend.port(), false));
    }

    private long stamps() {
        long sum = 0;
        for (int number = 0; number < node.flows.shards(); number++) {
            sum += node.flows.shard(number).stamp();
        }
        return sum;
    }
}
