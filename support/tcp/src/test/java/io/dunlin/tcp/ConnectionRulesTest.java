package io.dunlin.tcp;

import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_CWR;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ECE;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_FIN;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_RST;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.Ecn;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Each test checks one rule of an RFC against a scripted peer. */
class ConnectionRulesTest {
    private static final int FIRST = ScriptedPeer.PEER_FIRST + 1;

    private final ScriptedPeer script = new ScriptedPeer();

    @Test
    void rfc9293Section310721AClosedPortIsRefused() {
        script.take(FLAG_SYN, 7, 0, 1000, 0);
        Segment answer = script.next();
        assertThat(answer.flags).isEqualTo(FLAG_RST | FLAG_ACK);
        assertThat(answer.acknowledgment).isEqualTo(8);
        script.take(FLAG_ACK, 7, 99, 1000, 0);
        answer = script.next();
        assertThat(answer.flags).isEqualTo(FLAG_RST);
        assertThat(answer.sequence).isEqualTo(99);
        script.take(FLAG_RST, 7, 0, 0, 0).assertSilent();
    }

    /** A peer in TIME-WAIT accepts a new connection from the same port only if its numbers are higher. */
    @Test
    void rfc6191TheNextConnectionFromTheSamePortHasHigherNumbers() {
        Segment first = dialAndLeave();
        int sequence = first.sequence;
        int timestamp = first.options.timestamp;
        for (int i = 0; i < 20; i++) {
            script.advanceTime(10);
            Segment next = dialAndLeave();
            assertThat(Sequence.isAfter(next.sequence, sequence)).isTrue();
            assertThat(Sequence.isAfter(next.options.timestamp, timestamp)).isTrue();
            sequence = next.sequence;
            timestamp = next.options.timestamp;
        }
    }

    private Segment dialAndLeave() {
        Objects.requireNonNull(script.tcp.connect(
                        IpAddress.parse("10.0.0.2"), ScriptedPeer.PEER_PORT, ScriptedPeer.PORT, () -> {}))
                .abort();
        return script.next();
    }

    @Test
    void rfc3168MarksAreEchoedUntilThePeerSendsCwr() {
        TcpListener listener = Objects.requireNonNull(script.tcp.listen(null, ScriptedPeer.PORT, 5, () -> {}));
        script.take(FLAG_SYN | FLAG_ECE | FLAG_CWR, ScriptedPeer.PEER_FIRST, 0, 50_000, 0);
        Segment answer = script.next();
        assertThat(answer.flags).isEqualTo(FLAG_SYN | FLAG_ACK | FLAG_ECE);
        int own = answer.sequence + 1;
        script.ecn = Ecn.CE;
        script.take(FLAG_ACK, FIRST, own, 50_000, 3000);
        assertThat(script.next().flags).isEqualTo(FLAG_ACK | FLAG_ECE);
        script.ecn = Ecn.ECT_0;
        script.take(FLAG_ACK, FIRST + 3000, own, 50_000, 3000);
        assertThat(script.next().flags).isEqualTo(FLAG_ACK | FLAG_ECE);
        script.take(FLAG_ACK | FLAG_CWR, FIRST + 6000, own, 50_000, 3000);
        assertThat(script.next().flags).isEqualTo(FLAG_ACK);
        assertThat(listener.accept()).isNotNull();
    }

    @Test
    void rfc3168TheWindowIsReducedOncePerRoundOfMarks() {
        TcpConnection connection = Objects.requireNonNull(
                script.tcp.connect(IpAddress.parse("10.0.0.2"), ScriptedPeer.PEER_PORT, ScriptedPeer.PORT, () -> {}));
        Segment syn = script.next();
        assertThat(syn.flags).isEqualTo(FLAG_SYN | FLAG_ECE | FLAG_CWR);
        int own = syn.sequence + 1;
        script.take(FLAG_SYN | FLAG_ACK | FLAG_ECE, ScriptedPeer.PEER_FIRST, own, 50_000, 0);
        script.next();
        connection.write(new byte[100_000], 0, 100_000);
        int sent = script.waiting();
        Segment first = script.next();
        assertThat(first.isMarked).as("may be marked").isTrue();
        assertThat(sent).isEqualTo(10);
        for (int i = 1; i < sent; i++) {
            script.next();
        }
        int segment = first.dataLength;
        script.take(FLAG_ACK | FLAG_ECE, FIRST, own + 4 * segment, 50_000, 0);
        assertThat(script.next().flags & FLAG_CWR)
                .as("7 may be under way, and 6 are")
                .isEqualTo(FLAG_CWR);
        script.assertSilent();
        script.take(FLAG_ACK | FLAG_ECE, FIRST, own + 5 * segment, 50_000, 0);
        assertThat(script.next().flags & FLAG_CWR).as("the same round").isZero();
    }

    @Test
    void rfc3168ARetransmittedSynDoesNotRequestEcn() {
        var _ = script.tcp.connect(IpAddress.parse("10.0.0.2"), ScriptedPeer.PEER_PORT, ScriptedPeer.PORT, () -> {});
        script.next();
        script.advanceTime(1100);
        assertThat(script.next().flags).isEqualTo(FLAG_SYN);
    }

    @Test
    void rfc9293Section36EachDirectionClosesIndependently() {
        TcpConnection connection = script.establish(1000);
        script.take(FLAG_FIN | FLAG_ACK, FIRST, 0, 1000, 0); // The acknowledgment number is too old.
        assertThat(connection.state()).isEqualTo(TcpState.ESTABLISHED);
        script.next();
        connection.end();
        Segment end = script.next();
        assertThat(end.flags).isEqualTo(FLAG_FIN | FLAG_ACK);
        script.take(FLAG_ACK, FIRST, end.sequence + 1, 1000, 0);
        assertThat(connection.state()).isEqualTo(TcpState.FIN_WAIT_2);
        script.take(FLAG_FIN | FLAG_ACK, FIRST, end.sequence + 1, 1000, 0);
        assertThat(connection.state()).isEqualTo(TcpState.TIME_WAIT);
        assertThat(script.next().acknowledgment).isEqualTo(FIRST + 1);
        script.advanceTime(61_000);
        assertThat(connection.state()).isEqualTo(TcpState.CLOSED);
        assertThat(connection.failure()).isNull();
    }

    @Test
    void rfc5961Section3OnlyAnExactResetIsAccepted() {
        TcpConnection connection = script.establish(1000);
        script.take(FLAG_RST, FIRST + 1, 0, 0, 0);
        assertThat(script.next().flags).as("a challenge").isEqualTo(FLAG_ACK);
        assertThat(connection.state()).isEqualTo(TcpState.ESTABLISHED);
        script.take(FLAG_SYN, FIRST, 0, 1000, 0);
        assertThat(script.next().flags).as("a challenge").isEqualTo(FLAG_ACK);
        script.take(FLAG_RST, FIRST, 0, 0, 0);
        assertThat(connection.failure()).isEqualTo(TcpFailure.RESET);
    }

    @Test
    void rfc5681Section42EverySecondSegmentIsAcknowledgedAtOnce() {
        TcpConnection connection = script.establish(1000);
        int next = connection.nextExpected();
        script.take(FLAG_ACK, next, ack(connection), 1000, 1460).assertSilent();
        script.take(FLAG_ACK, next + 1460, ack(connection), 1000, 1460);
        assertThat(script.next().acknowledgment).isEqualTo(next + 2920);
        script.take(FLAG_ACK, next + 2920, ack(connection), 1000, 1).assertSilent();
        script.advanceTime(40);
        assertThat(script.next().acknowledgment).isEqualTo(next + 2921);
    }

    private static int ack(TcpConnection connection) {
        return connection.acknowledgedByPeer();
    }

    @Test
    void rfc2018And2883SackReportsGapsAndDuplicates() {
        TcpConnection connection = script.establish(1000);
        script.take(FLAG_ACK, FIRST + 200, ack(connection), 1000, 100);
        script.take(FLAG_ACK, FIRST + 400, ack(connection), 1000, 100);
        script.next();
        Segment both = script.next();
        assertThat(both.options.blocks).isEqualTo(2);
        assertThat(both.options.left[0]).as("the latest first").isEqualTo(FIRST + 400);
        assertThat(both.options.right[1]).isEqualTo(FIRST + 300);
        script.take(FLAG_ACK, FIRST, ack(connection), 1000, 400);
        assertThat(script.next().acknowledgment).isEqualTo(FIRST + 500);
        assertThat(connection.available()).isEqualTo(500);
        script.take(FLAG_ACK, FIRST, ack(connection), 1000, 100);
        assertThat(script.next().options.left[0]).as("it came twice").isEqualTo(FIRST);
    }

    @Test
    void rfc6928And6298TenSegmentsAreSentInitiallyAndRetransmittedOnTimeout() {
        TcpConnection connection = script.establish(0xffff);
        connection.write(new byte[60_000], 0, 60_000);
        assertThat(script.waiting()).isEqualTo(10);
        int first = script.next().sequence;
        while (script.waiting() > 0) {
            script.next();
        }
        script.advanceTime(10_000);
        Segment probe = script.next();
        assertThat(probe.sequence)
                .as("RFC 8985 section 7: one more has the other side say what is missing")
                .isNotEqualTo(first);
        assertThat(script.next().sequence).isEqualTo(first);
        assertThat(script.waiting()).as("and then each wait is twice as long").isLessThan(6);
    }

    @Test
    void rfc9293Section3861AZeroWindowIsProbed() {
        TcpConnection connection = script.establish(0);
        connection.write(new byte[10], 0, 10);
        script.assertSilent();
        script.advanceTime(1500);
        Segment question = script.next();
        assertThat(question.dataLength).isZero();
        assertThat(question.sequence).isEqualTo(ack(connection) - 1);
        while (script.waiting() > 0) {
            script.next();
        }
        script.take(FLAG_ACK, FIRST, ack(connection), 1000, 0);
        assertThat(script.next().dataLength).isEqualTo(10);
    }

    @Test
    void rfc9293Section3861AWindowThatShrankToZeroKeepsTheConnection() {
        TcpConnection connection = script.establish(8000);
        connection.write(new byte[5840], 0, 5840);
        int first = ack(connection);
        for (int seconds = 0; seconds < 7200; seconds++) {
            boolean hasSent = script.waiting() > 0;
            while (script.waiting() > 0) {
                script.next();
            }
            if (hasSent) {
                script.take(FLAG_ACK, FIRST, first, 0, 0);
            }
            script.advanceTime(1000);
        }
        assertThat(connection.state()).isEqualTo(TcpState.ESTABLISHED);
    }

    @Test
    void rfc4821Section77SegmentsShrinkOnABlackHole() {
        TcpConnection connection = script.establish(8000);
        connection.write(new byte[4000], 0, 4000);
        int first = ack(connection);
        int longest = script.next().dataLength;
        int seconds = 0;
        while (longest > 1024) { // Longer segments are dropped silently.
            assertThat(seconds++).isLessThan(10);
            script.advanceTime(1000);
            while (script.waiting() > 0) {
                longest = script.next().dataLength;
            }
        }
        script.take(FLAG_ACK, FIRST, first + longest, 8000, 0);
        assertThat(script.next().dataLength).isEqualTo(1024);
    }

    @Test
    void rfc7323Section5SegmentsWithOldTimestampsAreRejected() {
        script.timestamp = 500;
        TcpConnection connection = script.establish(1000);
        script.timestamp = 499;
        script.take(FLAG_ACK, FIRST, ack(connection), 1000, 10);
        assertThat(script.next().acknowledgment).isEqualTo(FIRST);
        assertThat(connection.available()).isZero();
        script.timestamp = 501;
        script.take(FLAG_ACK, FIRST, ack(connection), 1000, 10);
        assertThat(connection.available()).isEqualTo(10);
    }

    /**
     * Linux shrinks its window under memory pressure, and ignores segments beyond the window entirely, including their
     * acknowledgments.
     */
    @Test
    void rfc9293Section386AcknowledgmentsStayInAWindowThatHasShrunk() {
        TcpConnection connection = script.establish(8000);
        assertThat(connection.write(new byte[5840], 0, 5840)).isEqualTo(5840);
        int sent = script.next().sequence;
        while (script.waiting() > 0) {
            script.next();
        }
        script.take(FLAG_ACK, FIRST, sent, 100, 1460).take(FLAG_ACK, FIRST + 1460, sent, 100, 1460);
        Segment answer = script.next();
        assertThat(answer.acknowledgment).isEqualTo(FIRST + 2920);
        assertThat(answer.sequence).isEqualTo(sent + 100);
        connection.abort();
        Segment reset = script.next();
        assertThat(reset.has(FLAG_RST)).isTrue();
        assertThat(reset.sequence).isEqualTo(sent + 100);
    }
}
