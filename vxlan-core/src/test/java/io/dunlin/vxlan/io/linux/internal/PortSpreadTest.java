package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PortSpreadTest {
    /** Enough batches to start or stop port sharing. */
    private static final int LONG = 5000;

    private static final int SMALL = 100;

    private final PortSpread spread = new PortSpread(64, 2);
    private final PortSpread.Tally tally = spread.newTally();

    private long portsOf64Flows() {
        return IntStream.range(0, 64)
                .map(flow -> PortSpread.socketOf(flow * 0x9e37_79b9, spread.used()))
                .distinct()
                .count();
    }

    /**
     * Returns the socket bits of flows 0 to {@code flows - 1}. Each has its own socket, and they map round-robin onto
     * the shared sockets.
     */
    private long bits(int flows) {
        return IntStream.range(0, flows).mapToLong(spread::bitOf).reduce(0, (one, other) -> one | other);
    }

    private void send(PortSpread.Tally by, int flows, int batches) {
        for (int i = 0; i < batches; i++) {
            by.sent(bits(flows), flows * SMALL);
        }
    }

    /**
     * Sends batches of one flow, except that every {@code period}-th batch has five flows, for which sharing saves one
     * call.
     */
    private void saveOneCallIn(int period) {
        for (int i = 0; i < 2 * LONG; i++) {
            send(tally, i % period == 0 ? 5 : 1, 1);
        }
    }

    @Test
    void flowsKeepTheirOwnPortsWhereSharingSavesNothing() {
        assertThat(portsOf64Flows()).isGreaterThan(35);
        send(tally, 4, LONG);
        assertThat(portsOf64Flows()).isGreaterThan(35);
    }

    @Test
    void manySmallFlowsSharePortsUntilTheLoadChanges() {
        send(tally, 40, 100);
        assertThat(portsOf64Flows()).as("a burst").isGreaterThan(35);
        send(tally, 40, LONG);
        assertThat(portsOf64Flows()).isEqualTo(4);
        send(tally, 1, 1000);
        assertThat(portsOf64Flows()).as("a pause").isEqualTo(4);
        send(tally, 1, LONG);
        assertThat(portsOf64Flows()).isGreaterThan(35);
    }

    /** This is the pattern of a busy published port, which sends the requests of many clients in each batch. */
    @Test
    void aFewHundredLargeBatchesTriggerSharing() {
        send(tally, 64, 300);
        assertThat(spread.used()).isEqualTo(4);
    }

    /** This is the pattern of requests on many connections: bursts with single packets in between. */
    @Test
    void burstsOfSmallPacketsTriggerSharing() {
        for (int i = 0; i < LONG / 10; i++) {
            send(tally, 12, 1);
            send(tally, 1, 9);
        }
        assertThat(spread.used()).isEqualTo(4);
    }

    @Test
    void aLoadBetweenTheThresholdsChangesNothing() {
        saveOneCallIn(4);
        assertThat(spread.used()).isEqualTo(64);
        send(tally, 40, LONG);
        saveOneCallIn(4);
        assertThat(spread.used()).isEqualTo(4);
        saveOneCallIn(16);
        assertThat(spread.used()).isEqualTo(64);
    }

    @Test
    void acksOfManyBulkStreamsDoNotTriggerSharing() {
        for (int i = 0; i < LONG; i++) {
            tally.received(400 << 10);
            send(tally, 16, 1);
        }
        assertThat(spread.used()).isEqualTo(64);
    }

    @Test
    void smallPacketsMixedWithBulkDoNotTriggerSharing() {
        for (int i = 0; i < LONG; i++) {
            tally.sent(bits(16), 400 << 10);
        }
        assertThat(spread.used()).isEqualTo(64);
    }

    @Test
    void workersThatDisagreeChangeNothing() {
        PortSpread.Tally other = spread.newTally();
        for (int i = 0; i < LONG; i++) {
            send(tally, 40, 1);
            other.sent(bits(1), 400 << 10);
            assertThat(spread.used()).isEqualTo(64);
        }
    }

    @Test
    void worksWithASingleSocket() {
        var single = new PortSpread(1, 1);
        send(single.newTally(), 40, LONG);
        assertThat(PortSpread.socketOf(12_345, single.used())).isZero();
    }

    @Test
    void aSingleWorkerSharesOnePortForSmallFlowsButNotForBulk() {
        var single = new PortSpread(64, 1);
        PortSpread.Tally own = single.newTally();
        send(own, 4, LONG);
        assertThat(single.used()).isOne();
        for (int i = 0; i < LONG; i++) {
            own.sent(bits(4), 400 << 10);
        }
        assertThat(single.used()).isEqualTo(64);
    }

    @Test
    void sharingKeepsTwoPortsPerWorker() {
        var shared = new PortSpread(128, 4);
        send(shared.newTally(), 40, LONG);
        assertThat(shared.used()).isEqualTo(8);
    }
}
