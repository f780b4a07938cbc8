package io.dunlin.tcp;

import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_SYN;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests transmission and retransmission. Each test checks one rule of an RFC against a peer that is 10 ms away. */
class SendingRulesTest {
    private static final int FIRST = ScriptedPeer.PEER_FIRST + 1;
    private static final int URGENT = 0x20;
    private static final byte[] DATA = new byte[20_000];

    private final ScriptedPeer script = new ScriptedPeer();
    private TcpConnection connection;
    private int own;

    @BeforeEach
    void connect() {
        TcpListener listener = Objects.requireNonNull(script.tcp.listen(null, ScriptedPeer.PORT, 5, () -> {}));
        script.take(FLAG_SYN, ScriptedPeer.PEER_FIRST, 0, 60_000, 0);
        own = script.next().sequence + 1;
        script.advanceTime(10).take(FLAG_ACK, FIRST, own, 60_000, 0);
        connection = Objects.requireNonNull(listener.accept());
    }

    private void acknowledge(int bytes) {
        script.take(FLAG_ACK, FIRST, own + bytes, 60_000, 0);
    }

    @Test
    void rfc9293Section374NagleDelaysSmallSegments() {
        connection.write(DATA, 0, 10);
        assertThat(script.next().dataLength).isEqualTo(10);
        connection.write(DATA, 0, 10);
        connection.write(DATA, 0, 10);
        script.assertSilent();
        acknowledge(10);
        assertThat(script.next().dataLength).isEqualTo(20);
        connection.immediate(true);
        connection.write(DATA, 0, 10);
        assertThat(script.next().dataLength).isEqualTo(10);
    }

    @Test
    void rfc9293Section384ASilentPeerIsProbedAndThenDropped() {
        connection.keepAlive(true);
        script.advanceTime(TimeUnit.HOURS.toMillis(2) - 1000).assertSilent();
        script.advanceTime(2000);
        assertThat(script.next().sequence).isEqualTo(own - 1);
        acknowledge(0);
        script.advanceTime(TimeUnit.MINUTES.toMillis(20)).assertSilent();
        script.advanceTime(TimeUnit.HOURS.toMillis(3));
        assertThat(connection.failure()).isEqualTo(TcpFailure.TIMED_OUT);
    }

    @Test
    void keepAliveUsesTheConfiguredIdleTime() {
        connection.keepAlive(Duration.ofMinutes(1));
        script.advanceTime(TimeUnit.MINUTES.toMillis(1) - 1000).assertSilent();
        script.advanceTime(2000);
        assertThat(script.next().sequence).isEqualTo(own - 1);
    }

    @Test
    void rfc8985Section6OnlyTheOvertakenSegmentIsRetransmitted() {
        connection.write(DATA, 0, DATA.length);
        int segment = script.next().dataLength;
        while (script.waiting() > 0) {
            script.next();
        }
        script.advanceTime(10);
        script.sackLeft = own + segment;
        script.sackRight = own + 5 * segment;
        acknowledge(0);
        Segment again = script.next();
        assertThat(again.sequence).isEqualTo(own);
        while (script.waiting() > 0) {
            assertThat(script.next().sequence - own).as("new data").isGreaterThanOrEqualTo(10 * segment);
        }
    }

    @Test
    void rfc8985Section7ALostTailIsProbedBeforeTheTimeout() {
        connection.write(DATA, 0, 4000);
        int last = 0;
        while (script.waiting() > 0) {
            last = script.next().sequence;
        }
        script.advanceTime(15).assertSilent();
        script.advanceTime(15);
        assertThat(script.next().sequence).isEqualTo(last);
    }

    @Test
    void aHeldAckCausesNoTailLossProbe() {
        connection.write(DATA, 0, 4000);
        script.last();
        script.advanceTime(2 * 10 + TimeUnit.NANOSECONDS.toMillis(HeldAcks.MAX_DELAY) - 1)
                .assertSilent();
    }

    @Test
    void theSendBufferGrowsToTwoMebibytes() {
        var data = new byte[3 << 20];
        assertThat(connection.write(data, 0, data.length)).isEqualTo(2 << 20);
    }

    @Test
    void rfc1191SegmentsFitTheReportedPathMtu() {
        connection.write(DATA, 0, 4000);
        Segment first = script.next();
        while (script.waiting() > 0) {
            script.next();
        }
        script.tooBig(first, 1300);
        Segment again = script.next();
        assertThat(again.sequence).isEqualTo(own);
        assertThat(again.dataLength).isEqualTo(1300 - 40);
    }

    @Test
    void rfc5927IcmpErrorsAboutDataNotInFlightAreIgnored() {
        connection.write(DATA, 0, 4000);
        Segment first = script.next();
        while (script.waiting() > 0) {
            script.next();
        }
        first.sequence += 1_000_000;
        script.tooBig(first, 1300).assertSilent();
    }

    @Test
    void rfc6093UrgentDataIsDeliveredInline() {
        script.take(FLAG_ACK | URGENT, FIRST, own, 60_000, 100);
        assertThat(connection.available()).isEqualTo(100);
    }

    @Test
    void rfc9438Section46ALossLeavesSevenTenthsOfTheWindow() {
        var cubic = new Cubic();
        cubic.begin(1000, false);
        assertThat(cubic.window()).isEqualTo(10_000);
        cubic.onCongestion();
        assertThat(cubic.window()).isEqualTo(7000);
        cubic.onTimeout(true);
        assertThat(cubic.window()).isEqualTo(1000);
    }
}
