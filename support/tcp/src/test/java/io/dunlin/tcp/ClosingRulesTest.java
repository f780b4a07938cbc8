package io.dunlin.tcp;

import static io.dunlin.tcp.ScriptedPeer.PEER_FIRST;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_FIN;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_RST;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_SYN;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how connections end (RFC 9293 sections 3.6, 3.8.3 and 3.8.4), segment by segment. */
class ClosingRulesTest {
    private static final int FIRST = PEER_FIRST + 1;
    private static final byte[] DATA = new byte[200_000];

    private final ScriptedPeer script = new ScriptedPeer();

    private TcpConnection inTimeWait() {
        TcpConnection connection = script.establish(1000);
        connection.end();
        script.take(FLAG_ACK | FLAG_FIN, FIRST, script.own + 1, 1000, 0).all();
        assertThat(connection.state()).isEqualTo(TcpState.TIME_WAIT);
        return connection;
    }

    private TcpConnection withKeepAlive() {
        TcpConnection connection = script.establish(1000, 10);
        connection.keepAliveTiming(Duration.ofSeconds(5), Duration.ofSeconds(1), 3);
        connection.keepAlive(true);
        return connection;
    }

    @Test
    void aResetIsReportedEvenWithDataAndIntoAClosedWindow() {
        TcpConnection connection = script.establish(1000);
        do {
            script.take(FLAG_ACK, connection.nextExpected(), script.own, 1000, 4096);
        } while (script.last().window > 0);

        script.take(FLAG_RST, connection.nextExpected(), 0, 0, 20).assertSilent();

        assertThat(connection.failure()).isEqualTo(TcpFailure.RESET);
    }

    @Test
    void dataThatIsLostByACloseCausesAReset() {
        TcpConnection connection = script.establish(1000);
        connection.close();
        assertThat(script.next().has(FLAG_FIN)).isTrue();
        assertThat(script.take(FLAG_ACK, FIRST, script.own + 1, 1000, 10).next().has(FLAG_RST))
                .isTrue();
    }

    @Test
    void aSimultaneousClosePassesThroughClosing() {
        TcpConnection connection = script.establish(1000);
        connection.end();
        script.take(FLAG_ACK | FLAG_FIN, FIRST, script.own, 1000, 0);
        assertThat(connection.state()).isEqualTo(TcpState.CLOSING);
        script.take(FLAG_ACK, FIRST + 1, script.own + 1, 1000, 0);
        assertThat(connection.state()).isEqualTo(TcpState.TIME_WAIT);
    }

    @Test
    void onlyAClosedConnectionStopsWaitingForThePeersFin() {
        TcpConnection connection = script.establish(1000);
        connection.end();
        script.acknowledge(1).advanceTime(3_600_000);
        assertThat(connection.state()).isEqualTo(TcpState.FIN_WAIT_2);
        connection.close();
        script.advanceTime(60_000);
        assertThat(connection.state()).isEqualTo(TcpState.CLOSED);
    }

    @Test
    void aRepeatedFinIsAcknowledgedAndRestartsTimeWait() {
        TcpConnection connection = inTimeWait();
        script.advanceTime(50_000).take(FLAG_ACK | FLAG_FIN, FIRST, script.own + 1, 1000, 0);
        assertThat(script.next().acknowledgment).isEqualTo(FIRST + 1);
        script.advanceTime(59_999);
        assertThat(connection.state()).isEqualTo(TcpState.TIME_WAIT);
        script.advanceTime(1);
        assertThat(connection.state()).isEqualTo(TcpState.CLOSED);
    }

    @ParameterizedTest
    @CsvSource({"5000, 100, true", "5, 101, true", "5, 100, false"})
    void aSynWithANewerSequenceNumberOrTimestampEndsTimeWait(int sequence, int timestamp, boolean isAccepted) {
        script.timestamp = 100;
        inTimeWait();
        script.timestamp = timestamp;
        assertThat(script.take(FLAG_SYN, sequence, 0, 1000, 0).next().has(FLAG_SYN))
                .isEqualTo(isAccepted);
    }

    @ParameterizedTest
    @CsvSource({"100, 1000, true", "100, 999, false", "0, 59000, false"})
    void aClientReusesAPortInTimeWaitAfterASecondIfItHasTimestamps(int timestamp, int millis, boolean isReused) {
        script.timestamp = timestamp;
        TcpConnection previous = inTimeWait();
        script.advanceTime(millis);

        TcpConnection next = script.tcp.connect(ScriptedPeer.PEER, ScriptedPeer.PEER_PORT, ScriptedPeer.PORT, () -> {});

        assertThat(next != null).isEqualTo(isReused);
        assertThat(previous.state()).isEqualTo(isReused ? TcpState.CLOSED : TcpState.TIME_WAIT);
        assertThat(script.tcp.connections()).containsExactly(isReused ? next : previous);
    }

    @Test
    void unansweredRetransmissionsEndAConnectionAfterAQuarterOfAnHour() {
        TcpConnection connection = script.establish(1000, 1);
        connection.write(DATA, 0, 10);
        script.advanceTime(920_000);
        assertThat(connection.failure()).isNull();
        script.advanceTime(10_000);
        assertThat(connection.failure()).isEqualTo(TcpFailure.TIMED_OUT);
    }

    @Test
    void aProbeMakesARestartedPeerResetTheConnection() {
        TcpConnection connection = script.establish(1000);
        connection.probePeer();
        script.take(FLAG_RST, script.next().acknowledgment, 0, 0, 0);
        assertThat(connection.failure()).isEqualTo(TcpFailure.RESET);
    }

    @Test
    void aProbeRepeatsOverdueDataWithoutWaitingForTheBackoff() {
        TcpConnection connection = script.establish(1000, 1);
        connection.write(DATA, 0, 10);
        int first = script.next().sequence;
        script.advanceTime(60_000);
        assertThat(script.all()).isNotEmpty();
        connection.probePeer();
        assertThat(script.next().sequence).isEqualTo(first);
    }

    @Test
    void aPeerThatIsGoneLeavesItsDataReadable() {
        TcpConnection connection = script.establish(1000);
        script.take(FLAG_ACK, FIRST, script.own, 1000, 10);
        connection.onPeerGone();
        script.assertSilent();
        assertThat(connection.failure()).isEqualTo(TcpFailure.RESET);
        assertThat(connection.read(new byte[100], 0, 100)).isEqualTo(10);
    }

    @Test
    void keepAliveIsOffByDefault() {
        script.establish(1000);
        assertThat(script.sendTimes(TimeUnit.DAYS.toMillis(3))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepAliveSendsEmptyProbesAndThenAResetEvenAfterAHalfClose(boolean isHalfClosed) {
        TcpConnection connection = withKeepAlive();
        if (isHalfClosed) {
            connection.end();
            script.acknowledge(1).all();
        }
        script.advanceTime(4999).assertSilent();
        assertThat(script.advanceTime(3000).all()).hasSize(3).allMatch(probe -> probe.length() == 0);
        assertThat(connection.failure()).isNull();
        assertThat(script.advanceTime(1).next().has(FLAG_RST)).isTrue();
        assertThat(connection.failure()).isEqualTo(TcpFailure.TIMED_OUT);
    }

    @Test
    void keepAliveDoesNotRunWhileDataIsUnacknowledged() {
        TcpConnection connection = withKeepAlive();
        connection.write(DATA, 0, 10);
        assertThat(script.advanceTime(60_000).all()).allMatch(segment -> segment.dataLength == 10);
        assertThat(connection.failure()).isNull();
    }

    @Test
    void thePeerHasTimeToAnswerAProbeAfterAPauseOfTheJvm() {
        TcpConnection connection = withKeepAlive();
        assertThat(script.pause(60_000).all()).hasSize(1);
        assertThat(connection.failure()).isNull();
    }

    @Test
    void enablingKeepAliveAgainDoesNotPostponeTheProbe() {
        TcpConnection connection = withKeepAlive();
        script.advanceTime(4000);
        connection.keepAlive(true);
        assertThat(script.sendTimes(1500)).containsExactly(1000L);
    }

    private void takeProbe(TcpConnection connection) {
        assertThat(script.take(FLAG_ACK, connection.nextExpected() - 1, script.own, 1000, 0)
                        .all())
                .hasSize(1);
    }

    @Test
    void aProbeFromThePeerDoesNotPostponeTheOwnProbe() {
        TcpConnection connection = withKeepAlive();
        script.advanceTime(4000);
        takeProbe(connection);
        assertThat(script.sendTimes(1500)).containsExactly(1000L);
    }

    @Test
    void thePeersIdleTimeIsMeasuredAcrossItsAnswersUntilItStopsProbing() {
        TcpConnection connection = withKeepAlive();
        assertThat(script.advanceTime(5000).all()).hasSize(1);
        script.take(FLAG_ACK, FIRST, script.own, 1000, 0).advanceTime(2000);
        assertThat(connection.peerKeepAliveSeconds()).isZero();
        takeProbe(connection);
        assertThat(connection.peerKeepAliveSeconds()).isEqualTo(7);

        for (int i = 0; i < 3; i++) {
            assertThat(connection.peerKeepAliveSeconds()).isEqualTo(7);
            assertThat(script.advanceTime(5000).all()).isNotEmpty();
            script.take(FLAG_ACK, FIRST, script.own, 1000, 0);
        }
        assertThat(connection.peerKeepAliveSeconds()).isZero();
    }

    @Test
    void anAbortResetsTheConnectionAlthoughItsLastMessageFindsNoMemory() {
        TcpConnection connection = script.establish(1000);
        script.withFullOutlet(() -> {
            assertThat(connection.write(DATA, 0, 10)).isEqualTo(10);
            script.failNextSegment();
            connection.abort();
        });
        assertThat(script.next().flags & FLAG_RST).isNotZero();
        assertThat(connection.state()).isEqualTo(TcpState.CLOSED);
    }

    @Test
    void aZeroWindowProbeIsNotTakenForKeepAlive() {
        TcpConnection connection = script.establish(1000);
        do {
            script.take(FLAG_ACK, connection.nextExpected(), script.own, 1000, 4096);
        } while (script.last().window > 0);
        script.advanceTime(3000).all();
        takeProbe(connection);
        assertThat(connection.peerKeepAliveSeconds()).isZero();
    }
}
