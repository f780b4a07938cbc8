package io.dunlin.tcp;

import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_FIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.internal.Ecn;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a receiver holds the ACK for two or more segments, and what ends the hold. */
class HeldAcksTest {
    private static final int SEGMENT = 1460;
    private static final int WINDOW = 60_000;

    private final ScriptedPeer script = new ScriptedPeer();
    private final byte[] data = new byte[1 << 16];
    private TcpConnection connection;
    private int next = ScriptedPeer.PEER_FIRST + 1;

    @BeforeEach
    void connect() {
        script.scalesWindows = true;
        connection = script.establish(WINDOW);
    }

    /** Sends segments that the application reads at once. */
    private void receive(int segments) {
        for (int i = 0; i < segments; i++) {
            script.take(FLAG_ACK, next, connection.acknowledgedByPeer(), WINDOW, SEGMENT);
            next += SEGMENT;
            assertThat(connection.read(data, 0, data.length)).isEqualTo(SEGMENT);
        }
    }

    /** Sends segments until one is acknowledged, and returns their number. */
    private int segmentsUntilAck() {
        int segments = 0;
        for (; script.waiting() == 0; segments++) {
            receive(1);
        }
        assertThat(script.last().acknowledgment).isEqualTo(next);
        return segments;
    }

    private void stream(int bytes) {
        for (int sent = 0; sent < bytes; ) {
            sent += SEGMENT * segmentsUntilAck();
        }
    }

    private void holdAnAck() {
        stream(2 << 20);
        receive(4);
        script.assertSilent();
    }

    @Test
    void aNewConnectionAcknowledgesEverySecondSegment() {
        for (int i = 0; i < 50; i++) {
            assertThat(segmentsUntilAck())
                    .as("a window update may come earlier")
                    .isBetween(1, 2);
        }
    }

    @Test
    void aLongStreamIsAcknowledgedOncePerMaximumAllowance() {
        stream(40 << 20);
        assertThat(segmentsUntilAck()).isEqualTo(Math.ceilDiv(HeldAcks.MAX_ALLOWANCE, SEGMENT));
    }

    @Test
    void aReplyCarriesTheHeldAck() {
        holdAnAck();
        connection.write(data, 0, 10);
        assertThat(script.next().acknowledgment).isEqualTo(next);
        script.advanceTime(2).assertSilent();
        assertThat(segmentsUntilAck()).isGreaterThan(4);
    }

    @Test
    void aHoldEndsAfterOneMillisecondAndResetsTheAllowance() {
        holdAnAck();
        assertThat(script.advanceTime(1).next().acknowledgment).isEqualTo(next);
        assertThat(segmentsUntilAck()).isEqualTo(2);
    }

    @Test
    void aFinEndsAHold() {
        holdAnAck();
        script.take(FLAG_ACK | FLAG_FIN, next, connection.acknowledgedByPeer(), WINDOW, 0);
        assertThat(script.next().acknowledgment).isEqualTo(next + 1);
    }

    @Test
    void aGapEndsAHoldAndResetsTheAllowance() {
        holdAnAck();
        script.take(FLAG_ACK, next + SEGMENT, connection.acknowledgedByPeer(), WINDOW, SEGMENT);
        assertThat(script.next().acknowledgment).isEqualTo(next);
        script.take(FLAG_ACK, next, connection.acknowledgedByPeer(), WINDOW, SEGMENT);
        next += 2 * SEGMENT;
        assertThat(script.next().acknowledgment).isEqualTo(next);
        assertThat(connection.read(data, 0, data.length)).isEqualTo(2 * SEGMENT);
        assertThat(segmentsUntilAck()).isEqualTo(2);
    }

    @Test
    void aCongestionMarkEndsAHold() {
        holdAnAck();
        script.ecn = Ecn.CE;
        assertThat(segmentsUntilAck()).isOne();
    }

    @Test
    void anIdlePeriodResetsTheAllowance() {
        stream(2 << 20);
        script.advanceTime(200);
        assertThat(segmentsUntilAck()).isEqualTo(2);
    }

    @Test
    void aSenderWithASmallWindowIsRarelyStalled() {
        int window = 20;
        int stalls = 0;
        int inFlight = 0;
        for (int sent = 0; sent < 100 << 20; sent += SEGMENT) {
            receive(1);
            if (++inFlight == window && script.waiting() == 0) {
                stalls++;
                script.advanceTime(1);
            }
            if (script.waiting() > 0) {
                assertThat(script.last().acknowledgment).isEqualTo(next);
                inFlight = 0;
            }
        }
        assertThat(stalls).as("without the backoff, there would be over 50").isBetween(1, 6);
    }
}
