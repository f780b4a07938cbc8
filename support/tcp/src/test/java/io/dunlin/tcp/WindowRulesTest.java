package io.dunlin.tcp;

import static io.dunlin.tcp.ScriptedPeer.PEER_FIRST;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_FIN;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_RST;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests windows, acknowledgments under memory pressure, and timestamps, segment by segment. */
class WindowRulesTest {
    private static final int LIMIT = 16 << 20;
    private static final int FIRST = PEER_FIRST + 1;
    private static final int SEGMENT = 1460;
    private static final int WIDE = 60_000;

    private final BufferBudget budget = new BufferBudget(LIMIT);
    private final ScriptedPeer script = new ScriptedPeer(budget);
    private final byte[] buffer = new byte[1 << 16];

    /** Returns a connection under pressure that has received ten segments. */
    private TcpConnection receiveUnderPressure() {
        budget.charge(LIMIT / 8 * 5, 0);
        TcpConnection connection = script.establish(WIDE);
        for (int i = 0; i < 10; i++) {
            script.take(FLAG_ACK, FIRST + i * SEGMENT, connection.acknowledgedByPeer(), WIDE, SEGMENT);
        }
        return connection;
    }

    @Test
    void underPressureDataIsAcknowledgedWhenItIsRead() {
        TcpConnection connection = receiveUnderPressure();
        assertThat(script.advanceTime(50).last().acknowledgment).isEqualTo(FIRST + 512);

        assertThat(connection.read(buffer, 0, buffer.length)).isEqualTo(10 * SEGMENT);

        assertThat(script.last().acknowledgment).isEqualTo(FIRST + 10 * SEGMENT);
    }

    @Test
    void twoFullBuffersElsewhereDoNotDelayTheAckOfAnUnreadReply() {
        budget.charge(0, LIMIT / 4 - 100_000);
        TcpConnection connection = script.establish(WIDE);
        assertThat(budget.isUnderPressure()).isTrue();

        script.take(FLAG_ACK | FLAG_FIN, FIRST, script.own, WIDE, 20_000).advanceTime(5000);

        assertThat(script.last().acknowledgment).isEqualTo(FIRST + 20_001);
        assertThat(connection.available()).isEqualTo(20_000);
    }

    @Test
    void anOutsideClientCannotPinMemoryUnderMildPressure() {
        budget.charge(0, LIMIT / 4 - 100_000);
        TcpConnection connection = script.establish(WIDE);
        connection.allowEviction(() -> {});

        Segment last = script.take(FLAG_ACK, FIRST, script.own, WIDE, 20_000)
                .advanceTime(5000)
                .last();

        assertThat(last.acknowledgment).isEqualTo(FIRST + ReceiveAllowance.ALWAYS_ACKNOWLEDGED);
        assertThat(last.window).isZero();
    }

    @Test
    void aStalledReaderClosesItsWindowAndLaterAcknowledgesAWholeSegment() {
        TcpConnection connection = receiveUnderPressure();
        int available = connection.available();

        Segment closing = script.advanceTime(150).last();
        assertThat(closing.window).isZero();
        assertThat(closing.acknowledgment).isEqualTo(FIRST + 512);
        assertThat(budget.used() - LIMIT / 8 * 5).isLessThan(4096);
        assertThat(connection.available()).isGreaterThanOrEqualTo(available);
        assertThat(script.advanceTime(31_000).next().window).as("a reminder").isZero();

        assertThat(connection.read(buffer, 0, buffer.length)).isEqualTo(512 + SEGMENT);
        Segment opening = script.next();
        assertThat(opening.acknowledgment).isEqualTo(FIRST + 512 + SEGMENT);
        assertThat(opening.window).isGreaterThan(2 * SEGMENT);
    }

    @Test
    void dataThatIsBeingRelayedIsNotPruned() {
        TcpConnection connection = receiveUnderPressure();
        int peeked = connection.peek(buffer, 0, buffer.length);
        script.advanceTime(500);

        connection.skip(peeked);

        assertThat(script.last().acknowledgment).isEqualTo(FIRST + 10 * SEGMENT);
    }

    @Test
    void provisionalDataAndItsFinStayReadableAfterAReset() {
        TcpConnection connection = receiveUnderPressure();
        script.take(FLAG_ACK | FLAG_FIN, FIRST + 10 * SEGMENT, connection.acknowledgedByPeer(), WIDE, 0);
        assertThat(connection.isEnded()).isFalse();

        script.take(FLAG_RST, FIRST + 10 * SEGMENT + 1, 0, 0, 0).advanceTime(500);

        assertThat(connection.read(buffer, 0, buffer.length)).isEqualTo(10 * SEGMENT);
        assertThat(connection.read(buffer, 0, buffer.length)).isEqualTo(-1);
    }

    @Test
    void outOfOrderDataIsChargedAndReleasedUnderPressure() {
        TcpConnection connection = script.establish(WIDE);
        script.take(FLAG_ACK, FIRST + 60_000, connection.acknowledgedByPeer(), WIDE, 1);
        assertThat(budget.used()).isGreaterThan(60_000);

        budget.charge(LIMIT / 8 * 5, 0);
        script.advanceTime(1100);

        assertThat(budget.used() - LIMIT / 8 * 5).isEqualTo(ConnectionMemory.OBJECT_OVERHEAD);
    }

    @Test
    void roundingAScaledWindowDoesNotLetAPeerFillTheBufferWithoutBound() {
        script.scalesWindows = true;
        TcpConnection connection = script.establish(WIDE);
        for (int i = 0; i < 3000; i++) {
            script.take(FLAG_ACK, connection.nextExpected(), connection.acknowledgedByPeer(), WIDE, 127)
                    .advanceTime(50);
        }
        assertThat(script.last().window).isZero();
        assertThat(connection.available()).isEqualTo(TcpStack.INITIAL_WINDOW);
    }

    @Test
    void aWriterThatWaitsForTheBudgetIsWoken() {
        TcpConnection connection = script.establish(WIDE);
        budget.charge(LIMIT, 0);
        assertThat(connection.write(buffer, 0, 100)).isZero();
        connection.onChange(() -> connection.write(buffer, 0, 100));
        script.advanceTime(1000).assertSilent();

        budget.charge(-LIMIT, 0);

        assertThat(script.advanceTime(100).next().dataLength).isEqualTo(100);
    }

    @Test
    void aReceiverWithoutMemoryClosesItsWindowAndReopensItByItself() {
        TcpConnection connection = script.establish(WIDE);
        budget.charge(LIMIT, 0);
        assertThat(script.take(FLAG_ACK, FIRST, script.own, WIDE, 100).next().window)
                .isZero();
        assertThat(script.advanceTime(3_600_000).all()).isNotEmpty().allMatch(reminder -> reminder.window == 0);

        budget.charge(-LIMIT, 0);

        assertThat(script.advanceTime(1000).last().window).isGreaterThan(2 * SEGMENT);
        script.take(FLAG_ACK, FIRST, script.own, WIDE, 100);
        assertThat(connection.available()).isEqualTo(100);
    }

    @Test
    void aReceiverThatMakesProgressWithTheLastMemoryGetsMoreWhenThereIsSome() {
        budget.charge(LIMIT / 8 * 5, 0);
        TcpConnection connection = script.establish(WIDE);
        script.take(FLAG_ACK, FIRST, script.own, WIDE, 100);
        connection.read(buffer, 0, 100);
        script.take(FLAG_ACK, FIRST + 100, script.own, WIDE, 100).advanceTime(200);
        budget.charge(LIMIT, 0);
        assertThat(script.take(FLAG_ACK, FIRST + 200, script.own, WIDE, 3000).last().window)
                .isLessThan(2048);

        budget.charge(-LIMIT, 0);
        connection.read(buffer, 0, buffer.length);

        assertThat(script.last().window).isGreaterThan(2 * SEGMENT);
    }

    /** RFC 9293 section 3.8.6.2.1, rule 4. */
    @Test
    void aSmallWindowIsFilledAfterTheOverrideTimeout() {
        TcpConnection connection = script.establish(WIDE);
        int first = connection.acknowledgedByPeer();
        script.take(FLAG_ACK, FIRST, first, 500, 0);
        assertThat(connection.write(buffer, 0, 5000)).isEqualTo(5000);
        script.assertSilent();

        for (int i = 0; i < 10 && script.waiting() == 0; i++) { // further acknowledgments do not postpone it
            script.take(FLAG_ACK, FIRST, first, 500, 0).advanceTime(100);
        }

        Segment sent = script.next();
        assertThat(sent.sequence).isEqualTo(first);
        assertThat(sent.dataLength).isEqualTo(500);
        script.take(FLAG_ACK, FIRST, first + 500, 500, 0).assertSilent();
    }

    /** RFC 7323 section 5.5. */
    @Test
    void aTimestampThatLooksOldIsAcceptedOnlyAfter24IdleDays() {
        script.timestamp = 1000;
        TcpConnection connection = script.establish(WIDE);
        script.timestamp += (int) Duration.ofDays(25).toMillis(); // the sign of the difference wraps

        script.advanceTime(Duration.ofDays(23).toMillis())
                .take(FLAG_ACK, FIRST, connection.acknowledgedByPeer(), WIDE, 5);
        assertThat(connection.available()).isZero();

        script.advanceTime(Duration.ofDays(2).toMillis())
                .take(FLAG_ACK, FIRST, connection.acknowledgedByPeer(), WIDE, 5);
        assertThat(connection.available()).isEqualTo(5);

        script.timestamp--;
        script.take(FLAG_ACK, FIRST + 5, connection.acknowledgedByPeer(), WIDE, 5);
        assertThat(connection.available()).as("PAWS applies again").isEqualTo(5);
    }
}
