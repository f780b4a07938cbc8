package io.dunlin.lb;

import static io.dunlin.lb.Balancer.Verdict.ANSWERED;
import static io.dunlin.lb.Balancer.Verdict.REWRITTEN;
import static io.dunlin.lb.Bench.CLIENT;
import static io.dunlin.lb.Bench.VIP;
import static io.dunlin.lb.TestPackets.ACK;
import static io.dunlin.lb.TestPackets.FIN;
import static io.dunlin.lb.TestPackets.RST;
import static io.dunlin.lb.TestPackets.SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.TestPackets.End;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests connections whose next sequence numbers are 1000 for the client and 5000 for the backend. */
class TcpFlowTest {
    private static final Duration PAST_CLOSED = FlowTimeouts.DEFAULT.closed().plusSeconds(1);

    private final Bench bench = new Bench();
    private final End backend = bench.connect(CLIENT);

    @Test
    void aResetThatFitsEndsTheConnection() {
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 1000, 0, 0));
        assertIsForgottenSoon();
    }

    @Test
    void aResetOfTheBackendThatFitsEndsTheConnection() {
        bench.in(TestPackets.tcp(backend, CLIENT, RST, 5000, 0, 0));
        assertIsForgottenSoon();
    }

    @Test
    void aResetBehindDataEndsTheConnection() {
        bench.in(TestPackets.tcp(backend, CLIENT, ACK, 5000, 1000, 100));
        bench.in(TestPackets.tcp(backend, CLIENT, RST, 5100, 0, 0));
        assertIsForgottenSoon();
    }

    @Test
    void aStrayResetIsPassedOnAndEndsNothing() {
        assertThat(bench.out(TestPackets.tcp(CLIENT, VIP, RST, 0x7000_0000, 0, 0)))
                .isEqualTo(REWRITTEN);
        assertThat(bench.in(TestPackets.tcp(backend, CLIENT, RST | ACK, 0x9000_0000, 77, 0)))
                .isEqualTo(REWRITTEN);
        bench.pass(Duration.ofHours(2));
        assertLives(1000);
    }

    @Test
    void aStrayResetDoesNotHideTheOneThatFits() {
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 0x7000_0000, 0, 0));
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 1000, 0, 0));
        assertIsForgottenSoon();
    }

    /** The peer responds with a challenge ACK (RFC 5961), which shows that the connection is alive. */
    @Test
    void aChallengeBringsBackWhatAResetNearbyHasPutInDoubt() {
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 1500, 0, 0));
        assertThat(bench.in(TestPackets.tcp(backend, CLIENT, ACK, 5000, 1000, 0)))
                .isEqualTo(REWRITTEN);
        bench.pass(Duration.ofHours(2));
        assertLives(1000);
    }

    /** The backend has not received everything that the client sent, but has aborted the connection. */
    @Test
    void aResetNearbyThatNobodyContradictsEndsTheConnection() {
        bench.out(TestPackets.tcp(CLIENT, VIP, ACK, 1000, 5000, 100));
        bench.out(TestPackets.tcp(CLIENT, VIP, RST, 1000, 0, 0));
        assertIsForgottenSoon();
    }

    @Test
    void aRefusedConnectionIsForgottenSoon() {
        var other = new End(CLIENT.address(), 7);
        bench.out(TestPackets.tcp(other, VIP, SYN, 999, 0, 0));
        End refusing = bench.destination();
        bench.in(TestPackets.tcp(refusing, other, RST | ACK, 0, 1000, 0));
        bench.out(TestPackets.tcp(other, VIP, SYN, 999, 0, 0));
        assertThat(bench.destination()).isNotEqualTo(refusing); // The next attempt is a new connection.
    }

    @Test
    void theAnswerToAFinishedRequestMayTakeTwoHours() {
        bench.out(TestPackets.tcp(CLIENT, VIP, FIN | ACK, 1000, 5000, 10));
        bench.pass(Duration.ofHours(2));
        bench.sweepAll();
        assertThat(bench.in(TestPackets.tcp(backend, CLIENT, ACK, 5000, 1011, 10)))
                .isEqualTo(REWRITTEN);
        assertThat(bench.source()).isEqualTo(VIP);
    }

    /** The backend never sent its FIN, or the FIN was lost, and the client reuses its port. */
    @Test
    void aConnectionInThePlaceOfAHalfClosedOneIsAWholeOne() {
        bench.out(TestPackets.tcp(CLIENT, VIP, FIN | ACK, 1000, 5000, 0));
        int later = 0x9000_0000;
        bench.out(TestPackets.tcp(CLIENT, VIP, SYN, later - 1, 0, 0));
        bench.in(TestPackets.tcp(backend, CLIENT, SYN | ACK, 0x3fff_ffff, later, 0));
        bench.out(TestPackets.tcp(CLIENT, VIP, ACK, later, 0x4000_0000, 0));
        bench.in(TestPackets.tcp(backend, CLIENT, FIN | ACK, 0x4000_0000, later, 0));
        bench.pass(PAST_CLOSED); // Only one side of the new connection has closed.
        assertLives(later);
        bench.in(TestPackets.tcp(backend, CLIENT, RST, 0x4000_0001, 0, 0));
        assertIsForgottenSoon();
    }

    /** Required by RFC 5508, and by {@code ping -i 40}. */
    @Test
    void pingsAMinuteApartReachOneBackend() {
        var asked = new End(VIP.address(), 0);
        bench.out(TestPackets.ping(CLIENT, asked, false, 77));
        End pinged = bench.destination();
        bench.pass(Duration.ofSeconds(59));
        bench.sweepAll();
        bench.out(TestPackets.ping(CLIENT, asked, false, 77));
        assertThat(bench.destination()).isEqualTo(pinged);
    }

    private void assertLives(int sequence) {
        bench.sweepAll();
        assertThat(bench.out(TestPackets.tcp(CLIENT, VIP, ACK, sequence, 5000, 0)))
                .isEqualTo(REWRITTEN);
        assertThat(bench.destination()).isEqualTo(backend);
    }

    private void assertIsForgottenSoon() {
        bench.pass(PAST_CLOSED);
        assertThat(bench.out(TestPackets.tcp(CLIENT, VIP, ACK, 1000, 5000, 0))).isEqualTo(ANSWERED);
        assertThat(bench.flows.size()).isZero();
    }
}
