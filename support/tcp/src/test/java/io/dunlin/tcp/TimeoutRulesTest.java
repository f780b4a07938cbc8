package io.dunlin.tcp;

import static io.dunlin.tcp.ScriptedPeer.PEER_FIRST;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_SYN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the retransmission timer (RFC 6298). The peer has no SACK unless stated, so that no probe precedes a timeout. */
class TimeoutRulesTest {
    private static final int FIRST = PEER_FIRST + 1;
    private static final int SEGMENT = 1460;
    private static final byte[] DATA = new byte[200_000];

    private final ScriptedPeer script = new ScriptedPeer();

    TimeoutRulesTest() {
        script.offersSack = false;
    }

    private long timeoutOfNextWrite(TcpConnection connection) {
        connection.write(DATA, 0, 10);
        return script.sendTimes(10_000).getFirst();
    }

    /** Sends ten bytes, which the peer acknowledges after the given time. */
    private void exchange(TcpConnection connection, int millis) {
        connection.write(DATA, 0, 10);
        Segment sent = script.last();
        script.advanceTime(millis).acknowledge(sent.sequence + 10 - script.own);
    }

    @Test
    void theFirstSampleGivesThreeTimesItsValue() {
        assertThat(timeoutOfNextWrite(script.establish(1000, 300))).isEqualTo(900);
    }

    @Test
    void laterSamplesAreSmoothed() {
        TcpConnection connection = script.establish(1000, 400);
        exchange(connection, 800);
        // The variation is 3/4 * 200 + 1/4 * 400 = 250 ms, and the smoothed RTT is 7/8 * 400 + 1/8 * 800 = 450 ms.
        assertThat(timeoutOfNextWrite(connection)).isEqualTo(450 + 4 * 250);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 180, 300})
    void onASteadyPathTheTimeoutExceedsTheRoundTripBy200Ms(int roundTrip) {
        TcpConnection connection = script.establish(1000, roundTrip);
        for (int i = 0; i < 50; i++) {
            exchange(connection, roundTrip);
        }
        assertThat(timeoutOfNextWrite(connection)).isEqualTo(roundTrip + 200);
    }

    @Test
    void manySamplesInOneRoundTripDoNotEraseTheVariation() {
        var rtt = new RttEstimator();
        long sample = TimeUnit.MILLISECONDS.toNanos(300);
        for (int i = 0; i < 100; i++) {
            rtt.measure(sample, i);
        }
        assertThat(rtt.timeout()).isEqualTo(3 * sample);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void acksThatAPauseHasDelayedLeaveTheTimeoutShort(int segments) {
        TcpConnection connection = script.establish(0xffff, 1);
        connection.write(DATA, 0, segments * SEGMENT);
        script.pauseUntilInput(60_000);
        for (int i = 1; i <= segments; i++) {
            script.acknowledge(i * SEGMENT);
        }
        connection.write(DATA, 0, 10);
        assertThat(script.sendTimes(120_000).getFirst()).isLessThan(10_000);
    }

    @Test
    void theTimeoutAdaptsToAVerySlowPathInThreeRoundTrips() {
        var rtt = new RttEstimator();
        long roundTrip = TimeUnit.SECONDS.toNanos(30);
        for (int i = 1; i <= 3; i++) {
            rtt.measure(roundTrip, i * roundTrip);
        }
        assertThat(rtt.timeout()).isGreaterThan(roundTrip);
    }

    @Test
    void theOldestSegmentIsRetransmittedAtDoublingIntervalsOfAtMostTwoMinutes() {
        script.establish(0xffff, 500).write(DATA, 0, 3 * SEGMENT);
        script.all();
        assertThat(script.advanceTime(1500).all()).singleElement().matches(again -> again.sequence == script.own);
        assertThat(script.sendTimes(430_000))
                .containsExactly(3000L, 9000L, 21_000L, 45_000L, 93_000L, 189_000L, 309_000L, 429_000L);
    }

    @Test
    void anAckRestartsTheTimerButMoreDataDoesNot() {
        TcpConnection connection = script.establish(0xffff, 10);
        connection.write(DATA, 0, 2 * SEGMENT);
        script.advanceTime(10).acknowledge(SEGMENT).advanceTime(100);
        connection.write(DATA, 0, SEGMENT);
        assertThat(script.sendTimes(200)).containsExactly(110L);
    }

    @Test
    void theTimerStopsWhenEverythingIsAcknowledged() {
        exchange(script.establish(1000, 10), 10);
        assertThat(script.sendTimes(3_600_000)).isEmpty();
    }

    @Test
    void aRetransmittedSegmentGivesNoSampleAndKeepsTheBackoff() {
        TcpConnection connection = script.establish(1000, 10);
        exchange(connection, 300);
        assertThat(timeoutOfNextWrite(connection)).isEqualTo(2 * 210);
    }

    @Test
    void theEchoedTimestampGivesASampleForARetransmittedSegment() {
        script.timestamp = 1;
        TcpConnection connection = script.establish(1000, 10);
        connection.write(DATA, 0, 10);
        script.echo = script.advanceTime(210).last().options.timestamp;
        script.advanceTime(10).acknowledge(10);
        assertThat(timeoutOfNextWrite(connection)).isEqualTo(210);
    }

    @Test
    void aPathThatBecomesMuchSlowerStopsCausingTimeouts() {
        TcpConnection connection = script.establish(1000, 10);
        for (int i = 0; i < 5; i++) {
            exchange(connection, 1000);
        }
        script.all();
        exchange(connection, 1000);
        script.assertSilent();
    }

    @Test
    void afterALostSynTheTimeoutIsThreeSeconds() {
        TcpConnection connection = script.dial();
        int own = script.advanceTime(1010).last().sequence + 1;
        script.take(FLAG_SYN | FLAG_ACK, PEER_FIRST, own, 1000, 0);
        assertThat(timeoutOfNextWrite(connection)).isEqualTo(3000);
    }

    @Test
    void aClosedWindowIsProbedAfterOneTimeoutAndThenEverMoreRarely() {
        script.establish(0, 10).write(DATA, 0, 10);
        assertThat(script.sendTimes(2000)).containsExactly(210L, 630L, 1470L);
    }

    @Test
    void aWindowMayStayClosedForAsLongAsThePeerAnswers() {
        TcpConnection connection = script.establish(0, 10);
        connection.write(DATA, 0, 10);
        for (int minutes = 0; minutes < 600; minutes += 3) {
            script.advanceTime(180_000).take(FLAG_ACK, FIRST, script.own, 0, 0);
        }
        script.all();
        assertThat(script.acknowledge(0).next().dataLength).isEqualTo(10);
        assertThat(script.sendTimes(300)).as("the probes left no backoff").containsExactly(210L);
    }

    @Test
    void withSackALostRequestIsProbedAtTheTimeoutAndKeepsTheWindow() {
        script.offersSack = true;
        TcpConnection connection = script.establish(0xffff, 10);
        connection.write(DATA, 0, 10);
        assertThat(script.sendTimes(220)).containsExactly(210L);
        script.acknowledge(10);
        connection.write(DATA, 0, DATA.length);
        assertThat(script.waiting()).isEqualTo(10);
    }
}
