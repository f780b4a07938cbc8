package io.dunlin.tcp;

import static io.dunlin.tcp.ScriptedPeer.HOST;
import static io.dunlin.tcp.ScriptedPeer.PEER;
import static io.dunlin.tcp.ScriptedPeer.PEER_FIRST;
import static io.dunlin.tcp.ScriptedPeer.PEER_PORT;
import static io.dunlin.tcp.ScriptedPeer.PORT;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_RST;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how connections are opened (RFC 9293 sections 3.5 and 3.9), segment by segment. */
class HandshakeRulesTest {
    private static final int FIRST = PEER_FIRST + 1;
    private static final byte[] DATA = new byte[200_000];

    private final ScriptedPeer script = new ScriptedPeer();

    private TcpListener listen(int backlog) {
        return Objects.requireNonNull(script.tcp.listen(null, PORT, backlog, () -> {}));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSimultaneousOpenEndsWithASynAckOrAnAck(boolean isSynAck) {
        TcpConnection connection = script.dial();
        int own = script.next().sequence;
        Segment answer = script.take(FLAG_SYN, PEER_FIRST, 0, 1000, 0).next();
        assertThat(answer.flags).isEqualTo(FLAG_SYN | FLAG_ACK);
        assertThat(answer.sequence).isEqualTo(own);

        script.take(FLAG_ACK | (isSynAck ? FLAG_SYN : 0), isSynAck ? PEER_FIRST : FIRST, own + 1, 1000, 0);

        assertThat(connection.state()).isEqualTo(TcpState.ESTABLISHED);
        assertThat(script.all()).noneMatch(segment -> segment.has(FLAG_SYN));
    }

    @Test
    void aResetRefusesAnActiveOpenButOnlyEndsAPassiveOne() {
        TcpConnection active = script.dial();
        script.take(FLAG_SYN, PEER_FIRST, 0, 1000, 0).take(FLAG_RST, FIRST, 0, 0, 0);
        assertThat(active.failure()).isEqualTo(TcpFailure.REFUSED);

        TcpListener listener = listen(5);
        script.take(FLAG_SYN, PEER_FIRST, 0, 1000, 0).take(FLAG_RST, FIRST, 0, 0, 0);
        assertThat(listener.hasPending()).isFalse();
        script.all();
        assertThat(script.take(FLAG_SYN, 9, 0, 1000, 0).next().flags).isEqualTo(FLAG_SYN | FLAG_ACK);
    }

    @Test
    void aSynAckForAnotherConnectionIsReset() {
        script.dial();
        int own = script.next().sequence;
        script.take(FLAG_SYN, PEER_FIRST, 0, 1000, 0).next();
        Segment answer =
                script.take(FLAG_SYN | FLAG_ACK, PEER_FIRST, own + 99, 1000, 0).next();
        assertThat(answer.flags).isEqualTo(FLAG_RST);
        assertThat(answer.sequence).isEqualTo(own + 99);
    }

    @Test
    void aRepeatedSynAckIsAnsweredOnlyWithTheSequenceNumberOfItsCookie() {
        TcpConnection connection = script.dial();
        int own = script.next().sequence + 1;
        script.take(FLAG_SYN | FLAG_ACK, PEER_FIRST, own, 1000, 0).all();
        assertThat(script.take(FLAG_SYN | FLAG_ACK, PEER_FIRST, own, 1000, 0).next().sequence)
                .isEqualTo(own);

        assertThat(connection.write(DATA, 0, 10)).isEqualTo(10);
        script.advanceTime(1);
        script.all();
        script.take(FLAG_SYN | FLAG_ACK, PEER_FIRST, own, 1000, 0);
        assertThat(script.all()).isNotEmpty().allMatch(segment -> segment.sequence == own);
    }

    @Test
    void aNewListenerLeavesExistingConnectionsOnItsPortAlone() {
        TcpConnection dialed = script.dial();
        int own = script.next().sequence + 1;
        TcpListener listener = listen(5);

        script.take(FLAG_SYN | FLAG_ACK, PEER_FIRST, own, 1000, 0);
        var other = new FourTuple(PEER, PEER_PORT + 1, HOST, PORT);
        int answer = script.take(other, FLAG_SYN, 0, 0, 1000, 0).last().sequence;
        script.take(other, FLAG_ACK, 1, answer + 1, 1000, 0);

        assertThat(dialed.state()).isEqualTo(TcpState.ESTABLISHED);
        assertThat(dialed.localAddress()).isEqualTo(HOST);
        assertThat(listener.hasPending()).isTrue();
    }

    @Test
    void aSynIsRepeatedOnLinuxsScheduleUntilTheAttemptTimesOut() {
        TcpConnection connection = script.dial();
        assertThat(script.sendTimes(130_999))
                .containsExactly(1000L, 2000L, 3000L, 4000L, 5000L, 7000L, 11_000L, 19_000L, 35_000L, 67_000L);
        assertThat(connection.failure()).isNull();
        script.advanceTime(1);
        assertThat(connection.failure()).isEqualTo(TcpFailure.TIMED_OUT);
    }

    @Test
    void aSynAckIsGivenUpAfterAMinute() {
        listen(5);
        script.take(FLAG_SYN, PEER_FIRST, 0, 1000, 0);
        assertThat(script.sendTimes(63_000)).containsExactly(1000L, 3000L, 7000L, 15_000L, 31_000L);
        assertThat(script.tcp.connections()).isEmpty();
    }

    @Test
    void aSmallBacklogAllowsManyHandshakesButNotUnlimitedOnes() {
        listen(1);
        for (int port = 1; port <= 1500; port++) {
            script.take(new FourTuple(PEER, port, HOST, PORT), FLAG_SYN, 0, 0, 1000, 0);
        }
        assertThat(script.waiting()).isEqualTo(1024);
    }

    @Test
    void aSynIsDroppedWhileTheAcceptQueueIsFull() {
        listen(3);
        for (int port = 1; port <= 3; port++) {
            var ends = new FourTuple(PEER, port, HOST, PORT);
            int own = script.take(ends, FLAG_SYN, 0, 0, 1000, 0).next().sequence;
            script.take(ends, FLAG_ACK, 1, own + 1, 1000, 0);
        }
        script.take(FLAG_SYN, 0, 0, 1000, 0).assertSilent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"224.0.0.1", "255.255.255.255", "0.0.0.0"})
    void aSynFromOrToAnInvalidAddressIsIgnored(String text) {
        IpAddress invalid = IpAddress.parse(text);
        script.tcp.standIn(TcpRequest::refuse);
        script.take(new FourTuple(invalid, PEER_PORT, HOST, PORT), FLAG_SYN, 0, 0, 1000, 0);
        script.take(new FourTuple(PEER, PEER_PORT, invalid, PORT), FLAG_SYN, 0, 0, 1000, 0);
        script.assertSilent();
        assertThat(script.take(FLAG_SYN, 0, 0, 1000, 0).next().has(FLAG_RST)).isTrue();
    }

    @Test
    void initialSequenceNumbersDependOnTheClockTheTupleAndASecret() {
        var tuple = new FourTuple(HOST, PORT, PEER, PEER_PORT);
        var numbers = new InitialSequenceNumbers(new Random(1));
        int first = numbers.next(tuple, 0);
        assertThat(numbers.next(tuple, TimeUnit.SECONDS.toNanos(1)) - first).isEqualTo(250_000);
        assertThat(numbers.next(new FourTuple(HOST, PORT, PEER, 1), 0)).isNotEqualTo(first);
        assertThat(new InitialSequenceNumbers(new Random(2)).next(tuple, 0)).isNotEqualTo(first);
    }

    @ParameterizedTest
    @CsvSource({"1, UNREACHABLE", "3, REFUSED"})
    void anUnreachableDestinationEndsAConnectionAttempt(int code, TcpFailure expected) {
        TcpConnection connection = script.dial();
        script.icmp(script.next(), IcmpHeader.UNREACHABLE, code, 0);
        assertThat(connection.failure()).isEqualTo(expected);
    }

    /** The types are destination unreachable, source quench, time exceeded and parameter problem. */
    @ParameterizedTest
    @CsvSource({"3, 0", "3, 1", "3, 3", "3, 5", "4, 0", "11, 0", "12, 0"})
    void icmpErrorsDoNotDisturbAnEstablishedConnection(int type, int code) {
        TcpConnection connection = script.establish(0xffff);
        connection.write(DATA, 0, 100);
        script.icmp(script.next(), type, code, 0).assertSilent();
        connection.write(DATA, 0, DATA.length);
        assertThat(script.waiting()).isEqualTo(9);
    }
}
