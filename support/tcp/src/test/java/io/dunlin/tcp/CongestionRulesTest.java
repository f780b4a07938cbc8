package io.dunlin.tcp;

import static io.dunlin.tcp.ScriptedPeer.PEER_FIRST;
import static io.dunlin.tcp.ScriptedPeer.PORT;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_SYN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests congestion control and loss recovery (RFC 5681 and its successors) against a peer that is 10 ms away. */
class CongestionRulesTest {
    private static final int FIRST = PEER_FIRST + 1;
    private static final int SEGMENT = 1460;
    private static final byte[] DATA = new byte[200_000];

    private final ScriptedPeer script = new ScriptedPeer();

    private TcpConnection upload() {
        TcpConnection connection = script.establish(0xffff, 10);
        connection.write(DATA, 0, DATA.length);
        return connection;
    }

    /** Acknowledges a flight one round trip later, and returns the next flight. */
    private List<Segment> roundTrip(List<Segment> flight) {
        script.advanceTime(10);
        flight.forEach(segment -> script.acknowledge(segment.sequence + segment.dataLength - script.own));
        return script.all();
    }

    private List<Integer> sentOffsets() {
        return script.all().stream()
                .map(segment -> (segment.sequence - script.own) / SEGMENT)
                .toList();
    }

    @Test
    void slowStartDoublesTheWindowUpToThePeersWindow() {
        upload();
        List<Segment> second = roundTrip(script.all());
        List<Segment> third = roundTrip(second);
        assertThat(second).hasSize(20);
        assertThat(third).hasSize(40);
        assertThat(roundTrip(third)).hasSize(0xffff / SEGMENT);
    }

    @Test
    void dividedAcksDoNotSpeedUpSlowStart() {
        upload();
        script.all();
        for (int bytes = 10; bytes <= SEGMENT; bytes += 10) {
            script.acknowledge(bytes);
        }
        assertThat(script.waiting()).isEqualTo(2);
    }

    @Test
    void aWindowThatIsNotUsedDoesNotGrow() {
        TcpConnection connection = script.establish(0xffff, 10);
        for (int i = 0; i < 50; i++) {
            connection.write(DATA, 0, 2 * SEGMENT);
            roundTrip(script.all());
        }
        connection.write(DATA, 0, DATA.length);
        assertThat(script.waiting()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"1010, 10", "2010, 1"})
    void theInitialWindowIsOneSegmentAfterRepeatedSyns(int millis, int segments) {
        TcpConnection connection = script.dial();
        int own = script.advanceTime(millis).last().sequence + 1;
        script.take(FLAG_SYN | FLAG_ACK, PEER_FIRST, own, 0xffff, 0).all();
        connection.write(DATA, 0, DATA.length);
        assertThat(script.waiting()).isEqualTo(segments);
    }

    @ParameterizedTest
    @CsvSource({"100, 40", "250, 20", "60000, 10"})
    void eachTimeoutOfIdleTimeHalvesTheWindow(int idleMillis, int segments) {
        TcpConnection connection = script.establish(0xffff, 10);
        connection.write(DATA, 0, 30 * SEGMENT);
        assertThat(roundTrip(roundTrip(script.all()))).isEmpty();
        script.advanceTime(idleMillis);
        connection.write(DATA, 0, DATA.length);
        assertThat(script.waiting()).isEqualTo(segments);
    }

    @ParameterizedTest
    @ValueSource(ints = {210, 630})
    void timeoutsRestartFromOneSegmentAndReduceTheThresholdOnce(int millis) {
        script.offersSack = false;
        upload();
        List<Segment> flight = List.of(script.advanceTime(millis).last());
        var sizes = new ArrayList<Integer>();
        for (int i = 0; i < 5; i++) {
            flight = roundTrip(flight);
            sizes.add(flight.size());
        }
        assertThat(sizes).as("slow start to 7, then congestion avoidance").containsExactly(2, 4, 7, 7, 8);
    }

    @Test
    void theThirdDuplicateAckCausesAFastRetransmit() {
        script.offersSack = false;
        upload();
        script.all();
        script.advanceTime(10).acknowledge(0).acknowledge(0);
        assertThat(sentOffsets()).as("limited transmit").containsExactly(10, 11);
        script.acknowledge(0);
        assertThat(sentOffsets()).containsExactly(0);
        script.acknowledge(0).acknowledge(0);
        assertThat(sentOffsets()).as("seven may be in flight").isEmpty();
        script.acknowledge(0);
        assertThat(sentOffsets()).containsExactly(12);
    }

    @Test
    void windowUpdatesAndDataAreNoDuplicateAcks() {
        script.offersSack = false;
        upload();
        script.all();
        for (int i = 0; i < 5; i++) {
            script.take(FLAG_ACK, FIRST + i, script.own, 0xffff - i, 1);
            script.take(FLAG_ACK, FIRST + i + 1, script.own, 0xfffe - i, 0);
        }
        script.assertSilent();
    }

    @Test
    void aPartialAckRetransmitsTheNextLossAndTheWindowIsReducedOnce() {
        script.offersSack = false;
        upload();
        script.advanceTime(10);
        for (int i = 0; i < 8; i++) {
            script.acknowledge(0);
        }
        script.all();
        script.advanceTime(10).acknowledge(4 * SEGMENT);
        List<Integer> sent = sentOffsets();
        assertThat(sent.getFirst()).isEqualTo(4);
        script.advanceTime(10).acknowledge((sent.getLast() + 1) * SEGMENT);
        assertThat(script.waiting()).isEqualTo(7);
    }

    @Test
    void aFastRetransmitDoesNotWaitForTheReducedWindow() {
        upload();
        roundTrip(script.all());
        script.sackLeft = script.own + 11 * SEGMENT;
        script.sackRight = script.own + 14 * SEGMENT;
        script.advanceTime(10).acknowledge(10 * SEGMENT);
        assertThat(sentOffsets()).containsExactly(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theEchoedTimestampTellsWhetherATimeoutWasSpurious(boolean isSpurious) {
        script.offersSack = false;
        script.timestamp = 1;
        upload();
        Segment original = script.all().getFirst();
        Segment again = script.advanceTime(300).next();
        script.echo = (isSpurious ? original : again).options.timestamp;

        script.acknowledge(original.dataLength);

        int continuesAt = (script.next().sequence - script.own) / original.dataLength;
        assertThat(continuesAt).isEqualTo(isSpurious ? 10 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReportedDuplicateUndoesTheReductionOfTheWindow(boolean isReordered) {
        TcpConnection connection = script.establish(0xffff, 10);
        connection.write(DATA, 0, 10 * SEGMENT);
        script.sackLeft = script.own + SEGMENT;
        script.sackRight = script.own + 10 * SEGMENT;
        assertThat(script.advanceTime(10).acknowledge(0).last().sequence).isEqualTo(script.own);
        script.sackLeft = script.own;
        script.sackRight = isReordered ? script.own + SEGMENT : script.own;

        script.advanceTime(10).acknowledge(10 * SEGMENT);

        connection.write(DATA, 0, DATA.length);
        assertThat(script.waiting() >= 10).isEqualTo(isReordered);
    }

    @ParameterizedTest
    @CsvSource({"10, true", "1, false"})
    void aReductionIsUndoneIfAllMissingSegmentsArriveBeforeTheirRetransmission(int acknowledged, boolean isUndone) {
        upload();
        script.all();
        script.withFullOutlet(() -> {
            script.sackLeft = script.own + 2 * SEGMENT;
            script.sackRight = script.own + 10 * SEGMENT;
            script.advanceTime(10).acknowledge(0);
            script.sackRight = script.sackLeft;
            script.acknowledge(acknowledged * SEGMENT);
        });
        assertThat(script.waiting()).isEqualTo(isUndone ? 12 : 7);
    }

    @Test
    void aTimeoutIsUndoneIfAnAckArrivesBeforeTheRetransmission() {
        script.offersSack = false;
        upload();
        script.all();
        script.withFullOutlet(() -> script.advanceTime(300).acknowledge(SEGMENT));
        assertThat(sentOffsets()).containsExactly(10, 11);
    }

    @Test
    void aDuplicateOfLaterDataDoesNotUndoARealLoss() {
        var spurious = new SpuriousLoss();
        spurious.begin();
        spurious.onRetransmitted(0, SEGMENT, 1, false);
        var ack = new Segment();
        ack.acknowledgment = 30 * SEGMENT;
        ack.options.blocks = 1;
        ack.options.left[0] = 20 * SEGMENT;
        ack.options.right[0] = 21 * SEGMENT;
        assertThat(spurious.isProvenBy(ack, 10 * SEGMENT, true)).isFalse();
    }

    @Test
    void aLongPauseOfThePeerCausesNoFurtherRetransmissionsOrSmallerSegments() {
        script.timestamp = 1;
        upload();
        Segment original = script.all().getFirst();
        assertThat(script.advanceTime(5000).last().dataLength)
                .as("a black hole is assumed")
                .isEqualTo(1024);
        script.echo = original.options.timestamp;

        script.acknowledge(2 * original.dataLength);

        assertThat(script.all()).isNotEmpty().allSatisfy(segment -> {
            assertThat(segment.sequence - script.own).isGreaterThanOrEqualTo(10 * original.dataLength);
            assertThat(segment.dataLength).isEqualTo(original.dataLength);
        });
    }

    @Test
    void onlyALongPathGetsASendBufferOfFourMebibytes() {
        for (int roundTripMillis : List.of(1, 100)) {
            var path = new SimulatedPath(1, SimulatedPath.Conditions.ideal(roundTripMillis * 500_000L));
            TcpListener listener = Objects.requireNonNull(path.right.tcp.listen(null, PORT, 5, () -> {}));
            TcpConnection client =
                    Objects.requireNonNull(path.left.tcp.connect(SimulatedPath.RIGHT, PORT, 0, () -> {}));
            path.time.pass(2_000_000L * roundTripMillis);
            new SimulatedApplication(path.right, Objects.requireNonNull(listener.accept()), new byte[1 << 16])
                    .readUpTo(Long.MAX_VALUE);
            new SimulatedApplication(path.left, client, DATA).write(Long.MAX_VALUE);

            path.time.pass(9_000_000L * roundTripMillis);

            assertThat(client.unacknowledgedBytes()).isEqualTo(roundTripMillis == 1 ? 2 << 20 : 4 << 20);
        }
    }
}
