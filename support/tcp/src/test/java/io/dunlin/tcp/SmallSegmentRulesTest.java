package io.dunlin.tcp;

import static io.dunlin.tcp.ScriptedPeer.PEER_FIRST;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_PSH;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how small messages are sent and acknowledged (RFC 9293 sections 3.7.4, 3.8.6 and 3.9.1.2). */
class SmallSegmentRulesTest {
    private static final int FIRST = PEER_FIRST + 1;
    private static final int SEGMENT = 1460;
    private static final byte[] DATA = new byte[200_000];

    private final ScriptedPeer script = new ScriptedPeer();
    private final TcpConnection connection = script.establish(0xffff, 10);
    private final byte[] buffer = new byte[1 << 16];

    private void receive(int bytes) {
        script.take(FLAG_ACK, connection.nextExpected(), connection.acknowledgedByPeer(), 0xffff, bytes);
    }

    private void receiveAndRead(int bytes) {
        receive(bytes);
        assertThat(connection.read(buffer, 0, buffer.length)).isEqualTo(bytes);
    }

    private void answer() {
        connection.write(DATA, 0, 10);
        Segment answer = script.last();
        script.take(FLAG_ACK, connection.nextExpected(), answer.sequence + 10, 0xffff, 0);
    }

    @Test
    void theEndOfALongMessageIsSentAtOnceAndPushed() {
        connection.write(DATA, 0, 2 * SEGMENT + 100);
        List<Segment> sent = script.all();
        assertThat(sent).extracting(Segment::length).containsExactly(SEGMENT, SEGMENT, 100);
        assertThat(sent).extracting(segment -> segment.has(FLAG_PSH)).containsExactly(false, false, true);
    }

    @Test
    void aSmallSegmentWaitsOnlyForThePreviousSmallOne() {
        connection.write(DATA, 0, 100);
        connection.write(DATA, 0, SEGMENT + 200);
        assertThat(script.all()).extracting(Segment::length).containsExactly(100, SEGMENT);
        assertThat(script.acknowledge(100).next().dataLength).isEqualTo(200);
    }

    @Test
    void settingNoDelayOrShuttingDownReleasesTheWaitingData() {
        connection.write(DATA, 0, 10);
        connection.write(DATA, 0, 20);
        connection.immediate(true);
        connection.immediate(false);
        connection.write(DATA, 0, 30);
        assertThat(script.all()).extracting(Segment::length).containsExactly(10, 20);
        connection.end();
        assertThat(script.next().dataLength).isEqualTo(30);
    }

    @Test
    void aOneWayMessageIsAcknowledgedWhenItIsRead() {
        for (int i = 0; i < 100; i++) {
            receiveAndRead(100);
            assertThat(script.next().acknowledgment).isEqualTo(connection.nextExpected());
        }
    }

    @Test
    void inADialogueTheReplyCarriesTheAck() {
        receiveAndRead(100);
        answer();
        for (int i = 0; i < 10; i++) {
            receiveAndRead(100);
            script.assertSilent();
            answer();
        }
    }

    @Test
    void aDialogueEndsWithTheFirstMessageThatGetsNoReply() {
        receiveAndRead(100);
        answer();
        receiveAndRead(100);
        assertThat(script.sendTimes(1000)).containsExactly(40L);
        receiveAndRead(100);
        assertThat(script.waiting()).isOne();
    }

    @Test
    void aFullWindowReopensOnlyByALargeStep() {
        do {
            receive(4096);
        } while (script.last().window > 0);
        for (int i = 0; i < SEGMENT / 2; i++) {
            connection.read(buffer, 0, 1);
        }
        receive(1);
        assertThat(script.last().window).isZero();
        connection.read(buffer, 0, buffer.length);
        assertThat(script.next().window).isGreaterThan(4 * SEGMENT);
    }

    @Test
    void aSegmentThatFillsSeveralGapsCausesOneAckForAll() {
        for (int offset : List.of(100, 300)) {
            script.take(FLAG_ACK, FIRST + offset, script.own, 0xffff, 100).next();
        }
        receive(300);
        assertThat(script.all()).singleElement().matches(ack -> ack.acknowledgment == FIRST + 400);
    }

    @Test
    void aDuplicateAfterAGapIsReportedInsideItsBlock() {
        script.take(FLAG_ACK, FIRST + 100, script.own, 0xffff, 300);
        assertThat(script.next().options.reportsDuplicate(FIRST)).isFalse();
        SegmentOptions options =
                script.take(FLAG_ACK, FIRST + 200, script.own, 0xffff, 100).next().options;
        assertThat(options.reportsDuplicate(FIRST)).isTrue();
        assertThat(List.of(options.left[0], options.left[1])).containsExactly(FIRST + 200, FIRST + 100);
    }

    @ParameterizedTest
    @CsvSource({"1, 16", "1000, 1024"})
    void theNumberOfGapsIsBoundedByTheDataBetweenThem(int bytes, int expected) {
        var ranges = new OutOfOrderRanges();
        for (int i = 0; i < 2000; i++) {
            ranges.add(2 * i * bytes, (2 * i + 1) * bytes);
        }
        assertThat(ranges.count()).isEqualTo(expected);
    }
}
