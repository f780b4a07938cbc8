package io.dunlin.lb;

import static io.dunlin.lb.Balancer.Verdict.ANSWERED;
import static io.dunlin.lb.Balancer.Verdict.DROPPED;
import static io.dunlin.lb.Balancer.Verdict.PASSED;
import static io.dunlin.lb.Balancer.Verdict.REWRITTEN;
import static io.dunlin.lb.BalancerFixture.CLIENT;
import static io.dunlin.lb.BalancerFixture.CLIENT6;
import static io.dunlin.lb.BalancerFixture.VIP;
import static io.dunlin.lb.BalancerFixture.VIP6;
import static io.dunlin.lb.TestPackets.ACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.lb.internal.SavedFlow;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests how flows pass from one run of a node to the next. */
class SuspendedFlowsTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final BalancerFixture before = new BalancerFixture();
    private final BalancerFixture after = new BalancerFixture(new FlowTable(1 << 16, new Random(2)));

    private List<SavedFlow> suspend(int max) {
        return before.flows.suspend(before.services.get(), (_, _) -> true, max, before.now + WAIT.toNanos());
    }

    private void restart() {
        after.flows.inherit(suspend(100), after.now + WAIT.toNanos());
    }

    private void resume() {
        after.flows.resume(after.services.get(), after.now);
    }

    private static byte[] data(AddressPort from, AddressPort to) {
        return TestPackets.tcp(from, to, ACK, 1000, 5000, 10);
    }

    @Test
    void eachConnectionContinuesWithItsBackend() {
        before.connect(AddressPort.of("10.0.0.100", 1)); // The next flows do not get the first backend.
        AddressPort backend = before.connect(CLIENT);
        AddressPort backend6 = before.connect(CLIENT6);
        restart();
        resume();

        assertThat(after.out(data(CLIENT, VIP))).isEqualTo(REWRITTEN);
        assertThat(after.destination()).isEqualTo(backend);
        assertThat(after.in(data(backend6, CLIENT6))).isEqualTo(REWRITTEN);
        assertThat(after.source()).isEqualTo(VIP6);
        assertThat(after.flows.settled()).isEqualTo(3);
    }

    @Test
    void theOldRunResetsNothingThatItHasSuspended() {
        AddressPort backend = before.connect(CLIENT);
        assertThat(suspend(100)).hasSize(1);

        assertThat(before.out(data(CLIENT, VIP))).isEqualTo(DROPPED);
        assertThat(before.in(data(backend, CLIENT))).isEqualTo(DROPPED);
        before.services.set(before.services.get().with(edit -> edit.removeService(BalancerFixture.NETWORK, "web")));
        assertThat(before.sweepAll()).isZero();
    }

    @Test
    void packetsAreDroppedUntilTheBackendIsHealthy() {
        AddressPort backend = before.connect(CLIENT);
        after.change(web -> web.backend(BalancerFixture.backend(1).unhealthy()));
        restart();
        resume();
        assertThat(after.out(data(CLIENT, VIP))).isEqualTo(DROPPED);
        assertThat(after.in(data(backend, CLIENT))).isEqualTo(DROPPED);
        after.connect(AddressPort.of("10.0.0.100", 1));

        after.change(web -> web.backend(BalancerFixture.backend(1)));
        resume();
        assertThat(after.in(data(backend, CLIENT))).isEqualTo(REWRITTEN);
    }

    @Test
    void aConnectionWhoseBackendDoesNotReturnIsResetAfterTheDeadline() {
        AddressPort backend = before.connect(CLIENT);
        restart();
        after.advanceTime(WAIT);
        assertThat(after.out(data(CLIENT, VIP))).isEqualTo(ANSWERED);
        resume();
        assertThat(after.in(data(backend, CLIENT))).isEqualTo(PASSED);
    }

    @Test
    void aBackendThatCallsItselfKeepsBothDirections() {
        AddressPort client = BalancerFixture.backendEnd(1, 40_000);
        AddressPort server = BalancerFixture.backendEnd(1, BalancerFixture.TARGET);
        AddressPort asVip = AddressPort.of("10.0.0.5", client.port());
        before.out(TestPackets.tcp(client, VIP, TestPackets.SYN, 999, 0, 0));
        before.out(TestPackets.tcp(server, asVip, TestPackets.SYN | ACK, 4999, 1000, 0));
        before.out(data(client, VIP));
        restart();
        assertThat(after.out(data(server, asVip))).isEqualTo(DROPPED);
        resume();
        assertThat(after.out(data(server, asVip))).isEqualTo(REWRITTEN);
        assertThat(after.destination()).isEqualTo(client);
    }

    @Test
    void flowsBeyondTheLimitAndThoseOfOtherClientsStayInTheTable() {
        for (int port = 1; port <= 20; port++) {
            before.connect(AddressPort.of("10.0.0.100", port));
        }
        assertThat(before.flows.suspend(before.services.get(), (_, _) -> false, 100, before.now))
                .isEmpty();
        assertThat(suspend(15)).hasSize(15);
        assertThat(before.flows.settled()).isEqualTo(5);
    }
}
