package io.dunlin.lb;

import static io.dunlin.lb.BalancerFixture.CLIENT;
import static io.dunlin.lb.BalancerFixture.VIP;
import static io.dunlin.lb.BalancerFixture.backendEnd;
import static io.dunlin.lb.TestPackets.udp;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.Memory;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class UdpFlowTest {
    private static final AddressPort DNS = new AddressPort(VIP.address(), 53);

    private final BalancerFixture bench = new BalancerFixture();

    @Test
    void aClientThatOnlySendsKeepsItsBackend() {
        for (int i = 0; i < 30; i++) {
            bench.out(udp(CLIENT, DNS, 1));
            assertThat(bench.destination()).isEqualTo(backendEnd(1, 53));
            bench.advanceTime(Duration.ofSeconds(20));
        }
        assertThat(bench.flows.settled()).isZero();
    }

    @Test
    void evictingAnsweredFlowsIsNoOverflow() {
        var small = new BalancerFixture(FlowTable.MIN_CAPACITY);
        var hasOverflowed = new AtomicBoolean();
        small.flows.onOverflow(_ -> hasOverflowed.set(true));
        for (int port = 1; port < 5000; port++) {
            small.out(udp(new AddressPort(CLIENT.address(), port), DNS, 1));
            small.in(udp(small.destination(), small.source(), 1));
        }
        assertThat(small.flows.evictedSettled()).isPositive();
        assertThat(hasOverflowed).isFalse();
    }

    @Test
    void aHairpinReplyAfterOtherTrafficEstablishesItsFlow() {
        AddressPort client = backendEnd(1, 40_000);
        bench.out(udp(client, DNS, 1));
        byte[] reply = udp(bench.destination(), bench.source(), 1);
        bench.out(udp(CLIENT, DNS, 1));
        bench.out(reply);
        assertThat(bench.bytes()).isEqualTo(udp(DNS, client, 1));
        assertThat(bench.flows.settled()).isOne();
    }

    @Test
    void aFlowForWhichThereIsNoMemoryIsRefusedAndCounted() {
        var isScarce = new AtomicBoolean();
        var scarce =
                new BalancerFixture(new FlowTable(1 << 14, new Random(1), new FlowMemory(Memory::allocate, words -> {
                    if (isScarce.get()) {
                        throw new OutOfMemoryError("Java heap space");
                    }
                    return new long[words];
                })));
        scarce.change(_ -> BalancerFixture.WITH_ALL_PORTS);
        isScarce.set(true);
        for (int port = 1; port <= 100; port++) {
            scarce.out(udp(CLIENT, new AddressPort(VIP.address(), port), 1));
        }
        assertThat(scarce.counters.get(DropReason.SERVICE_UNAVAILABLE))
                .isPositive()
                .isEqualTo(100 - scarce.flows.size());
    }

    @Test
    void onlyATableWithManyFlowsIsWorthPrefetching() {
        assertThat(bench.balancer.isLarge()).isFalse();
        for (int port = 1; port <= 20_000; port++) {
            bench.out(udp(new AddressPort(CLIENT.address(), port), DNS, 1));
        }
        assertThat(bench.balancer.isLarge()).isTrue();
    }
}
