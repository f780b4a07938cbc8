package io.dunlin.lb;

import static io.dunlin.lb.Balancer.Verdict.ANSWERED;
import static io.dunlin.lb.Balancer.Verdict.REWRITTEN;
import static io.dunlin.lb.BalancerFixture.CLIENT;
import static io.dunlin.lb.BalancerFixture.VIP;
import static io.dunlin.lb.TestPackets.ACK;
import static io.dunlin.lb.TestPackets.FIN;
import static io.dunlin.lb.TestPackets.RST;
import static io.dunlin.lb.TestPackets.SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.TestPackets.AddressPort;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests connections whose next sequence numbers are 1000 for the client and 5000 for the backend. */
class TcpFlowTest {
    private static final Duration PAST_CLOSED = FlowTimeouts.DEFAULT.closed().plusSeconds(1);

    private final BalancerFixture bench = new BalancerFixture();
    private final AddressPort backend = bench.connect(CLIENT);

    @Test
    void anExactResetClosesTheFlow() {
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 1000, 0, 0));
        assertExpiresSoon();
    }

    @Test
    void anExactResetFromTheBackendClosesTheFlow() {
        bench.in(TestPackets.tcp(backend, CLIENT, RST, 5000, 0, 0));
        assertExpiresSoon();
    }

    @Test
    void aResetAfterDataClosesTheFlow() {
        bench.in(TestPackets.tcp(backend, CLIENT, ACK, 5000, 1000, 100));
        bench.in(TestPackets.tcp(backend, CLIENT, RST, 5100, 0, 0));
        assertExpiresSoon();
    }

    @Test
    void aStrayResetIsForwardedAndKeepsTheFlow() {
        assertThat(bench.out(TestPackets.tcp(CLIENT, VIP, RST, 0x7000_0000, 0, 0)))
                .isEqualTo(REWRITTEN);
        assertThat(bench.in(TestPackets.tcp(backend, CLIENT, RST | ACK, 0x9000_0000, 77, 0)))
                .isEqualTo(REWRITTEN);
        bench.advanceTime(Duration.ofHours(2));
        assertAlive(1000);
    }

    @Test
    void aStrayResetDoesNotMaskAnExactOne() {
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 0x7000_0000, 0, 0));
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 1000, 0, 0));
        assertExpiresSoon();
    }

    /** The peer responds with a challenge ACK (RFC 5961), which shows that the connection is alive. */
    @Test
    void aChallengeAckRestoresTheFlowAfterAnInWindowReset() {
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 1500, 0, 0));
        assertThat(bench.in(TestPackets.tcp(backend, CLIENT, ACK, 5000, 1000, 0)))
                .isEqualTo(REWRITTEN);
        bench.advanceTime(Duration.ofHours(2));
        assertAlive(1000);
    }

    /** The backend has not received everything that the client sent, but has aborted the connection. */
    @Test
    void anUnchallengedInWindowResetExpiresTheFlow() {
        bench.out(TestPackets.tcp(CLIENT, VIP, ACK, 1000, 5000, 100));
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 1000, 0, 0));
        assertExpiresSoon();
    }

    @Test
    void aRefusedConnectionExpiresSoon() {
        var other = new AddressPort(CLIENT.address(), 7);
        bench.out(TestPackets.tcp(other, VIP, SYN, 999, 0, 0));
        AddressPort refusing = bench.destination();
        bench.in(TestPackets.tcp(refusing, other, RST | ACK, 0, 1000, 0));
        bench.out(TestPackets.tcp(other, VIP, SYN, 999, 0, 0));
        assertThat(bench.destination()).isNotEqualTo(refusing); // The next attempt is a new connection.
    }

    @Test
    void aHalfClosedConnectionLastsTwoHours() {
        bench.out(TestPackets.tcp(CLIENT, VIP, FIN | ACK, 1000, 5000, 10));
        bench.advanceTime(Duration.ofHours(2));
        bench.sweepAll();
        assertThat(bench.in(TestPackets.tcp(backend, CLIENT, ACK, 5000, 1011, 10)))
                .isEqualTo(REWRITTEN);
        assertThat(bench.source()).isEqualTo(VIP);
    }

    /** The backend never sent its FIN, or the FIN was lost, and the client reuses its port. */
    @Test
    void aConnectionThatReplacesAHalfClosedOneIsFullyOpen() {
        bench.out(TestPackets.tcp(CLIENT, VIP, FIN | ACK, 1000, 5000, 0));
        int later = 0x9000_0000;
        bench.out(TestPackets.tcp(CLIENT, VIP, SYN, later - 1, 0, 0));
        bench.in(TestPackets.tcp(backend, CLIENT, SYN | ACK, 0x3fff_ffff, later, 0));
        bench.out(TestPackets.tcp(CLIENT, VIP, ACK, later, 0x4000_0000, 0));
        bench.in(TestPackets.tcp(backend, CLIENT, FIN | ACK, 0x4000_0000, later, 0));
        bench.advanceTime(PAST_CLOSED); // Only one side of the new connection has closed.
        assertAlive(later);
        bench.in(TestPackets.tcp(backend, CLIENT, RST, 0x4000_0001, 0, 0));
        assertExpiresSoon();
    }

    /** Required by RFC 5508, and by {@code ping -i 40}. */
    @Test
    void pingsAMinuteApartReachOneBackend() {
        var asked = new AddressPort(VIP.address(), 0);
        bench.out(TestPackets.ping(CLIENT, asked, false, 77));
        AddressPort pinged = bench.destination();
        bench.advanceTime(Duration.ofSeconds(59));
        bench.sweepAll();
        bench.out(TestPackets.ping(CLIENT, asked, false, 77));
        assertThat(bench.destination()).isEqualTo(pinged);
    }

    private void assertAlive(int sequence) {
        bench.sweepAll();
        assertThat(bench.out(TestPackets.tcp(CLIENT, VIP, ACK, sequence, 5000, 0)))
                .isEqualTo(REWRITTEN);
        assertThat(bench.destination()).isEqualTo(backend);
    }

    private void assertExpiresSoon() {
        bench.advanceTime(PAST_CLOSED);
        assertThat(bench.out(TestPackets.tcp(CLIENT, VIP, ACK, 1000, 5000, 0))).isEqualTo(ANSWERED);
        assertThat(bench.flows.size()).isZero();
    }
}
